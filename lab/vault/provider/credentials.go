package provider

// For callers that write their own roles and send their own logins. Enroll has to have mounted the method.

// What such a role has to allow.
const (
	Audience    = audience
	RedirectURI = redirectURI
)

// Sign gives a JWT for auth/jwt/login.
func (p *Providers) Sign(subject string, claims map[string]any) (string, error) {
	return p.issuer.sign(subject, claims)
}

// SignServiceAccount gives a pod's JWT for auth/kubernetes/login.
func (p *Providers) SignServiceAccount(namespace, name string) (string, error) {
	return p.issuer.sign(serviceAccount(namespace, name))
}

// Consent signs somebody in at the auth_url that Vault gave, and gives the query for auth/oidc/oidc/callback.
func (p *Providers) Consent(authURL, subject string, claims map[string]any) (string, error) {
	return p.issuer.consent(authURL, subject, claims)
}
