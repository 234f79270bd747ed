package pages

import (
	"net/http"
	"slices"
	"time"

	"custom-vault/internal/domain/access"
)

// Login offers the ways in.
type Login struct {
	Next              string
	Provider, Passkey bool
}

func (Login) head() head { return head{template: "login", Title: "Log in"} }

// Invitation registers a passkey. Its secret is in the fragment, which only the script sees.
type Invitation struct{}

func (Invitation) head() head { return head{template: "invite", Title: "Register a passkey"} }

// Account is the reader's own.
type Account struct {
	access.Account
	Until    time.Time
	Passkeys []access.Credential
}

func (Account) head() head { return head{template: "account", Title: "Your account", Tab: "account"} }

// Rights are the reader's, each once.
func (Account) Rights(reader Frame) []access.Right {
	all := slices.Compact(slices.Sorted(slices.Values(reader.Who.Rights)))
	return slices.DeleteFunc(all, func(r access.Right) bool { return r == access.Look })
}

// Refusal says why there is no page.
type Refusal struct {
	Status int
	Text   string
}

func (r Refusal) head() head {
	titles := map[int]string{http.StatusForbidden: "Not permitted", http.StatusNotFound: "Not found", http.StatusConflict: "Not carried out"}
	if title, ok := titles[r.Status]; ok {
		return head{template: "refusal", Title: title}
	}
	return head{template: "refusal", Title: http.StatusText(r.Status)}
}
