package catalog

// ProviderUnusable is found by enrich check.
var ProviderUnusable = site.fault(Fault{
	Code: "oidc-provider-unusable", Severity: Warning,
	What: "the identity provider's discovery document cannot be fetched, or names another issuer",
	Why:  "no user can log in to the console with single sign-on, for example to approve a response",
	Do:   "set console.oidc.issuer exactly as the document has it, with any slash at its end; check console.oidc.ca_file and proxy",
	Run:  "enrich check",
})
