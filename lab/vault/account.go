package vault

import (
	"context"
	"crypto/rand"
	"net/http"
	"net/url"
)

// Account is somebody who can log in: a person with a password, a machine with an AppRole, or whoever package provider
// has enrolled.
type Account struct {
	Name string
	// EntityID is that of AddPerson. Vault makes that of other accounts at their first login.
	EntityID string

	client *Client // without a token
	login  LoginFunc
}

// LoginFunc logs in with a client that has no token.
type LoginFunc func(ctx context.Context, anonymous *Client) (Auth, error)

// NewAccount is an account at the client's server.
func (c *Client) NewAccount(name string, login LoginFunc) Account {
	return Account{Name: name, client: c.WithToken(""), login: login}
}

// AddPerson makes a userpass user with an entity, which Vault names.
func (c *Client) AddPerson(ctx context.Context, name string, policies ...string) (Account, error) {
	password := rand.Text()
	err := c.CreateUser(ctx, name, password, policies...)
	if err != nil {
		return Account{}, err
	}
	account := c.NewAccount(name, func(ctx context.Context, c *Client) (Auth, error) { return c.Login(ctx, name, password) })
	account.EntityID, err = c.CreateEntity(ctx, "", name)
	return account, err
}

// AddMachine makes an AppRole. Its auth method has to be mounted at approle/.
func (c *Client) AddMachine(ctx context.Context, name string, policies ...string) (Account, error) {
	role := "auth/approle/role/" + url.PathEscape(name)
	if _, err := c.ask(ctx, http.MethodPost, role, map[string]any{"token_policies": policies, "token_ttl": "1h"}, nil); err != nil {
		return Account{}, err
	}
	var id struct {
		RoleID   string `json:"role_id"`
		SecretID string `json:"secret_id"`
	}
	if _, err := c.ask(ctx, http.MethodGet, role+"/role-id", nil, &id); err != nil {
		return Account{}, err
	}
	if _, err := c.ask(ctx, http.MethodPost, role+"/secret-id", nil, &id); err != nil {
		return Account{}, err
	}
	return c.NewAccount(name, func(ctx context.Context, c *Client) (Auth, error) { return c.Issue(ctx, "auth/approle/login", id) }), nil
}

// From returns the account as it logs in from another address: see Client.From.
func (a Account) From(ip string) Account {
	a.client = a.client.From(ip)
	return a
}

// Login gets a new token.
func (a Account) Login(ctx context.Context) (Auth, error) { return a.login(ctx, a.client) }

// Issue asks for a token, at a path such as auth/token/create.
func (c *Client) Issue(ctx context.Context, path string, body any) (Auth, error) {
	return authOf(c.ask(ctx, http.MethodPost, path, body, nil))
}

// Redeem asks for a token with a GET, as a browser does that comes back from an OIDC provider.
func (c *Client) Redeem(ctx context.Context, path string) (Auth, error) {
	return authOf(c.ask(ctx, http.MethodGet, path, nil, nil))
}

func userpassLogin(name string) string { return "auth/userpass/login/" + url.PathEscape(name) }
