package provider

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/golang-jwt/jwt/v5"

	"custom-vault/lab/vault"
)

// Namespace is that of every service account.
const Namespace = "apps"

// enrollPod writes a role for a service account. As by default, the alias is the account's uid.
func (p *Providers) enrollPod(ctx context.Context, who Principal) (vault.Account, error) {
	config := map[string]any{"kubernetes_host": p.issuer.url, "kubernetes_ca_cert": string(p.ca.PEM()), "disable_local_ca_jwt": true}
	if err := p.mount(ctx, Kubernetes, config); err != nil {
		return vault.Account{}, err
	}
	_, err := p.root.Write(ctx, "auth/kubernetes/role/"+who.Role, map[string]any{
		"bound_service_account_names": "*", "bound_service_account_namespaces": Namespace, "audience": audience, "token_policies": who.Policies,
	})
	subject, claims := serviceAccount(Namespace, who.Name)
	return p.root.NewAccount(who.Name, func(ctx context.Context, c *vault.Client) (vault.Auth, error) {
		return p.issuer.present(ctx, c, who, subject, claims)
	}), err
}

func serviceAccount(namespace, name string) (subject string, claims jwt.MapClaims) {
	subject = "system:serviceaccount:" + namespace + ":" + name
	account := map[string]string{"name": name, "uid": uidOf(subject)}
	return subject, jwt.MapClaims{"kubernetes.io": map[string]any{"namespace": namespace, "serviceaccount": account}}
}

func uidOf(subject string) string {
	h := sha256.Sum256([]byte(subject))
	return fmt.Sprintf("%x-%x-%x-%x-%x", h[:4], h[4:6], h[6:8], h[8:10], h[10:16])
}

// review answers a TokenReview: a token that the issuer has not signed is not authenticated.
func (i *issuer) review(w http.ResponseWriter, r *http.Request) {
	var request struct{ Spec struct{ Token string } }
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 1<<20)).Decode(&request); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	var claims jwt.RegisteredClaims
	status := map[string]any{"authenticated": false}
	if _, err := jwt.ParseWithClaims(request.Spec.Token, &claims, func(*jwt.Token) (any, error) { return i.key.Public(), nil }); err == nil {
		user := map[string]string{"username": claims.Subject, "uid": uidOf(claims.Subject)}
		status = map[string]any{"authenticated": true, "user": user, "audiences": claims.Audience}
	}
	reply(w, http.StatusCreated, map[string]any{"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "status": status})
}
