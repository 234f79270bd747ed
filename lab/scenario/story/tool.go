package story

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"custom-vault/lab/vault"
)

// tool is what bob talks to Vault with.
type tool interface {
	do(ctx context.Context, step Step) (vault.Answer, error)
	loggedIn(token string)
}

func (st *Stage) newTool() (tool, error) {
	if !st.Server.HasCLI() {
		return &apiTool{client: st.Server.Client("").From(st.clientAddress), password: st.password}, nil
	}
	cli, err := st.Server.CLI(st.clientAddress)
	return cliTool{cli: cli, password: st.password}, err
}

// apiTool sends one request for each step.
type apiTool struct {
	client   *vault.Client
	password string
}

func (t *apiTool) do(ctx context.Context, step Step) (vault.Answer, error) {
	if step.Kind == Login {
		return t.client.Do(ctx, step.Method, step.Path, map[string]string{"password": t.password})
	}
	return t.client.Do(ctx, step.Method, step.Path, nil)
}

func (t *apiTool) loggedIn(token string) { t.client = t.client.WithToken(token) }

// cliTool runs the commands of the published article.
type cliTool struct {
	cli      *vault.CLI
	password string
}

func (t cliTool) do(ctx context.Context, step Step) (vault.Answer, error) {
	stdin, command, args := "", "kv get", []string{strings.Replace(step.Path, "/data/", "/", 1)}
	switch {
	case step.Kind == Login:
		stdin, command, args = t.password, "login", []string{"-method=userpass", "username=" + User, "password=-"}
	case step.Method == "LIST":
		command, args = "kv list", []string{Mount + "/"}
	}
	said, err := t.cli.Run(ctx, stdin, command, args...)
	if err != nil || said.Status == http.StatusOK {
		return vault.Answer{Status: said.Status, Body: said.Stdout}, err
	}
	body, err := json.Marshal(map[string][]string{"errors": {said.Stderr}})
	return vault.Answer{Status: said.Status, Body: body}, err
}

// loggedIn has nothing to do: vault login has left the token in bob's home.
func (cliTool) loggedIn(string) {}
