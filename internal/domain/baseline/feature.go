package baseline

import (
	"strconv"
	"unique"

	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/platform/display"
)

// Feature is a network, client, activity or folder that a profile counts. The zero value means that the request has none.
type Feature struct {
	Key  Key
	Name string
}

func featureOf(of class, name string) Feature { return Feature{Key: keyOf(of, name), Name: name} }

// Stored keys are hashes of the identifiers in this file, and of the kinds of package endpoint. They are frozen: an
// identifier that is reworded loses what every site has learned about it.

var verbIdentifiers = map[endpoint.Verb]string{
	endpoint.Take: "reads", endpoint.Mint: "gets", endpoint.Use: "asks for", endpoint.List: "lists", endpoint.Survey: "reads",
	endpoint.Write: "writes", endpoint.Destroy: "ends", endpoint.Grant: "changes", endpoint.Configure: "changes", endpoint.Hide: "changes",
}

// ActivityOf returns the feature for a kind of request.
func ActivityOf(verb endpoint.Verb, kind string) Feature {
	return featureOf(ofActivity, verbIdentifiers[verb]+" "+kind)
}

// Activities that detectors name.
var (
	ReadingSecrets  = ActivityOf(endpoint.Take, "secrets")
	ListingSecrets  = ActivityOf(endpoint.List, "secrets")
	WritingSecrets  = ActivityOf(endpoint.Write, "secrets")
	DeletingSecrets = ActivityOf(endpoint.Destroy, "secrets")
	WritingPolicies = ActivityOf(endpoint.Grant, "policies")

	readingInSession = featureOf(ofActivity, "reads secrets in one session") // only a peak
	readingSettings  = ActivityOf(endpoint.Survey, "settings")
	movingTokens     = featureOf(ofActivity, "takes a token to another network")
	usingInternet    = featureOf(ofActivity, "comes from a public address")
)

// adminPolicyKey marks, in the site's profile, a policy that has allowed a change of settings.
func adminPolicyKey(policy string) Key { return keyOf(ofAsset, "policy "+policy) }

// writtenPolicyKey marks, in the site's profile, a policy that was written.
func writtenPolicyKey(policy string) Key { return keyOf(ofAsset, "written policy "+policy) }

func policyUse(policy string) Feature { return featureOf(ofActivity, "uses the policy "+policy) }

var hourKeys = func() (keys [24]Key) {
	for hour := range keys {
		keys[hour] = keyOf(ofHour, strconv.Itoa(hour))
	}
	return keys
}()

// NameKey returns a key for any name, for callers that only need to tell names apart.
func NameKey(name string) Key { return keyOf(ofAsset, name) }

// maxName bounds a name that is kept, in bytes.
const maxName = 80

// clip also frees the alert that a name was cut from, and shares the name among profiles.
func clip(text string) string { return unique.Make(display.Clip(text, maxName)).Value() }
