// Package impersonate takes the place of the package of Google's API client, which the OIDC plugin links in.
package impersonate

import (
	"context"
	"errors"

	"golang.org/x/oauth2"
)

// CredentialsConfig has the fields that the plugin sets.
type CredentialsConfig struct {
	TargetPrincipal, Subject string
	Scopes                   []string
}

// CredentialsTokenSource always fails.
func CredentialsTokenSource(context.Context, CredentialsConfig, ...any) (oauth2.TokenSource, error) {
	return nil, errors.New("the lab's Vault has no Google client")
}
