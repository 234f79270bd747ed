package probe

import (
	"context"

	"custom-vault/internal/daemon/console"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
)

func (i *Installation) providerProbes() []probe {
	if i.Config.Console.OIDC.Issuer == "" {
		return nil
	}
	return []probe{{"the identity provider", i.provider}}
}

// provider finds a broken single sign-on before a paged person needs it.
func (i *Installation) provider(ctx context.Context) (found []catalog.Finding, _ error) {
	const maxCause = 500 // bytes; the error can hold the provider's answer
	if err := console.CheckProvider(ctx, i.Config.Console); err != nil {
		found = fault(catalog.ProviderUnusable, "", nil, "console.oidc.issuer: %s", display.Line(err.Error(), maxCause))
	}
	return found, nil
}
