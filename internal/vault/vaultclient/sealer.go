package vaultclient

import "context"

// Sealer is a client that may ask its node to seal itself. No other client can: its transport refuses the request.
type Sealer struct{ *Client }

// NewSealer makes one, as New does. The linter lets only package sealing call it.
func NewSealer(cfg Config) (*Sealer, error) {
	client, err := newClient(cfg, anything)
	if err != nil {
		return nil, err
	}
	return &Sealer{client}, nil
}

// Seal asks the node to seal itself. A nil error proves nothing: a sealed or uninitialised node answers 204 to anyone,
// whatever the token, and a standby 500 before it looks at the token. Only SealStatus of the same node tells.
func (s *Sealer) Seal(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	if err := s.api.Sys().SealWithContext(ctx); err != nil {
		return s.failed(ctx, "seal", err)
	}
	return nil
}
