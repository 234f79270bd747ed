package vaultlookup

import (
	"context"
	"slices"
	"strings"

	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// notConfigured is why there is no answer where a token or an entity belongs to a namespace that we may not ask in.
const notConfigured = vaultclient.OtherNamespace

// places lists where an entity is looked for. Vault shows it only in its own namespace. That is mostly the record's, or
// one above it, since a token may act below its namespace.
func (r *Resolver) places(namespace string) []string {
	var places []string
	for at := namespace; at != ""; at = above(at) {
		if slices.Contains(r.opts.Namespaces, at) {
			places = append(places, at)
		}
	}
	places = append(places, "")
	for _, other := range r.opts.Namespaces {
		if !slices.Contains(places, other) {
			places = append(places, other)
		}
	}
	return places
}

// above is the namespace that has another one in it: team1/ for team1/dev/.
func above(namespace string) string {
	namespace = strings.TrimSuffix(namespace, "/")
	return namespace[:strings.LastIndexByte(namespace, '/')+1]
}

// findEntity reads an entity where it is, and says where that was. It is not found only if all places say so, and the
// namespace of the record is among them.
func (r *Resolver) findEntity(ctx context.Context, id, namespace string) (answer vaultcluster.Fields, place string, failure vaultclient.Failure) {
	worst := vaultclient.NotFound
	if namespace != "" && !slices.Contains(r.opts.Namespaces, namespace) {
		worst = notConfigured
	}
	for _, place := range r.places(namespace) {
		answer, failure := r.opts.Vault.ReadIn(ctx, place, vaultcluster.EntityByID+"/"+id)
		switch {
		case failure == vaultclient.None:
			return answer, place, failure
		case failure.AnswersNothing(), failure == vaultclient.Canceled, failure == vaultclient.OwnTokenInvalid:
			return nil, "", failure // the other places would have the same
		case failure != vaultclient.NotFound && worst == vaultclient.NotFound:
			worst = failure
		}
	}
	return nil, "", worst
}
