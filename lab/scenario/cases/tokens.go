package cases

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/tidwall/gjson"
)

// mark stands for a value that only the running installation knows: {accessor:job}, {answer:lease.lease_id}.
var mark = regexp.MustCompile(`\{(token|accessor|entity|entity_name|answer):([^{}]+)\}`)

// real puts what this installation knows where a text has what the case says. A mark that names nobody stays.
func (p *stage) real(text string) string {
	return mark.ReplaceAllStringFunc(p.replacer.Replace(text), func(found string) string {
		parts := mark.FindStringSubmatch(found)
		kind, name, field := parts[1], parts[2], ""
		if kind == "answer" {
			name, field, _ = strings.Cut(name, ".")
		}
		who, ok := p.people[name]
		if !ok {
			return found
		}
		return cmp.Or(map[string]string{
			"token": who.auth.ClientToken, "accessor": who.auth.Accessor, "entity": who.auth.EntityID, "entity_name": who.entityName,
			"answer": gjson.GetBytes(who.answer, field).String(),
		}[kind], found)
	})
}

// named is whoever has that name, or a new holder of what a step saves.
func (p *stage) named(name string) *known {
	if p.people[name] == nil {
		p.people[name] = new(known)
	}
	return p.people[name]
}

// login logs one of the people in, while Wazuh is watching.
type login struct {
	Who  string `yaml:"login"`
	From string `yaml:"from"`
	Save string `yaml:"save"` // the token's name; empty: it replaces the person's token
}

func (l *login) do(ctx context.Context, p *stage) error {
	auth, err := p.people[l.Who].account.From(l.From).Login(ctx)
	if err != nil {
		return fmt.Errorf("login of %s: %w", l.Who, err)
	}
	p.named(cmp.Or(l.Save, l.Who)).auth = auth
	return p.Judged(ctx)
}

// request is one or more requests to the real Vault.
type request struct {
	Request string         `yaml:"request"`
	As      string         `yaml:"as"`
	From    string         `yaml:"from"`
	Body    map[string]any `yaml:"body"`
	Times   int            `yaml:"times"`
	Status  int            `yaml:"status"` // that each answer must have; 0: any
	Save    string         `yaml:"save"`   // the name of the last answer, and of the token in it
}

func (r *request) do(ctx context.Context, p *stage) error {
	method, path, ok := strings.Cut(p.real(r.Request), " ")
	if !ok || method != strings.ToUpper(method) {
		return fmt.Errorf(`request %q: it has the form "GET secret/data/app"`, r.Request)
	}
	token, err := p.token(r.As)
	if err != nil {
		return err
	}
	body, err := r.body(p, method)
	if err != nil {
		return err
	}
	for range max(r.Times, 1) {
		answer, err := p.Vault.Client(token).From(r.From).Do(ctx, method, path, body)
		if err != nil { // a refusal is an answer
			return err
		}
		if r.Status != 0 && answer.Status != r.Status {
			p.said = append(p.said, fmt.Sprintf("%s as %s: expected status %d, got %d", r.Request, r.As, r.Status, answer.Status))
		}
		if r.Save == "" {
			continue
		}
		saved := p.named(r.Save)
		saved.answer = answer.Body
		if auth := gjson.GetBytes(answer.Body, "auth"); auth.IsObject() {
			if err := json.Unmarshal([]byte(auth.Raw), &saved.auth); err != nil {
				return fmt.Errorf("%s: read the token: %w", r.Request, err)
			}
		}
	}
	return p.Judged(ctx)
}

// body is nil, or JSON with the marks filled in.
func (r *request) body(p *stage, method string) (body any, err error) {
	switch {
	case r.Body != nil:
		var text []byte
		text, err = json.Marshal(r.Body)
		body = json.RawMessage(p.real(string(text)))
	case method == http.MethodPost || method == http.MethodPut:
		body = json.RawMessage("{}")
	}
	return body, err
}

// token is the token that somebody acts with.
func (p *stage) token(name string) (string, error) {
	switch name {
	case asRoot:
		return p.Vault.Keys().RootToken, nil
	case asLookup:
		return p.Story.Lookup.ClientToken, nil
	case asSealer:
		return p.Story.Seal.ClientToken, nil
	case asNobody, "":
		return "", nil
	}
	who := p.named(name)
	if who.auth.ClientToken == "" {
		return "", fmt.Errorf("%s has no token: no login and no saved answer has given one; last answer: %s", name, who.answer)
	}
	return who.auth.ClientToken, nil
}
