package cases

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/scenario/story"
	"custom-vault/lab/vault"
	"custom-vault/lab/vault/provider"
)

// Who can act besides the people of the case.
const (
	asRoot   = "root"
	asLookup = "lookup" // the daemon's own token
	asSealer = "sealer" // that of vault-seal
	asNobody = "nobody" // no token
)

// known is one of the people, or what a step has saved.
type known struct {
	Person
	account    vault.Account
	auth       vault.Auth // the newest token
	entityName string
	answer     []byte // saved by a request
}

// checkNames refuses a step with a name that nobody has by then.
func (c *Case) checkNames() error {
	people := slices.Sorted(maps.Keys(c.People))
	names := append([]string{asRoot, asLookup, asSealer, asNobody}, people...)
	for _, step := range c.Steps {
		var save string
		switch s := step.action.(type) {
		case *request:
			if s.As != "" && !slices.Contains(names, s.As) {
				return fmt.Errorf("a step acts as %q, who is not among people, nor saved by an earlier step; %s", s.As, nearest(s.As, names))
			}
			save = s.Save
		case *login:
			if !slices.Contains(people, s.Who) || s.Who == asLookup || s.Who == asSealer {
				return fmt.Errorf("a step logs in as %q, who has no account among people; %s", s.Who, nearest(s.Who, people))
			}
			save = s.Save
		}
		if save != "" {
			names = append(names, save)
		}
	}
	return nil
}

// furnish puts there the decoders and rules of others that the manager has before ours come.
func (p *stage) furnish(s *site.Site) error {
	for _, folder := range []string{"decoders", "rules"} {
		theirs := os.DirFS(filepath.Join(p.c.dir, folder))
		err := os.CopyFS(filepath.Join(s.ManagerHome(), "etc", folder), theirs)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("install the %s of the case: %w", folder, err)
		}
	}
	return nil
}

// introduce mounts the engines and makes the people known to Vault before anything of Wazuh runs: nobody sees it done.
func (p *stage) introduce(ctx context.Context, s *site.Site) (err error) {
	root := s.Vault.Root()
	if p.providers, err = provider.New(root); err != nil {
		return err
	}
	policies := filepath.Join(p.repository, "ossec-snippets", "vault-policies")
	if p.responder, err = s.Story.MachineToken(ctx, policies, "wazuh-respond", time.Hour); err != nil {
		return err
	}
	for _, engine := range p.c.Engines {
		if err := p.providers.Mount(ctx, engine); err != nil {
			return fmt.Errorf("mount %s: %w", engine, err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.c.People)) {
		who := p.named(name)
		who.Person = p.c.People[name]
		switch name {
		case asLookup:
			who.auth = s.Story.Lookup
		case asSealer:
			who.auth = s.Story.Seal
		default:
			if err := who.enroll(ctx, root, p.providers, name); err != nil {
				return fmt.Errorf("make %s known to vault: %w", name, err)
			}
		}
	}
	return p.replace(ctx, s)
}

// enroll makes an account and a policy of that name, and logs in unless the person is new.
func (who *known) enroll(ctx context.Context, root *vault.Client, providers *provider.Providers, name string) (err error) {
	if err := root.WritePolicy(ctx, name, who.policy()); err != nil {
		return err
	}
	if who.Method == "" || who.Method == "userpass" {
		user, password := cmp.Or(who.Login, name), rand.Text()
		who.account = root.NewAccount(user, func(ctx context.Context, c *vault.Client) (vault.Auth, error) { return c.Login(ctx, user, password) })
		err = root.CreateUser(ctx, user, password, name)
	} else {
		who.account, err = providers.Enroll(ctx, provider.Principal{
			Method: who.Method, Name: cmp.Or(who.Login, name), Role: cmp.Or(who.Role, name), Policies: []string{name}, Claims: who.Claims,
		})
	}
	if err != nil || who.New {
		return err
	}
	if who.auth, err = who.account.Login(ctx); err != nil {
		return err
	}
	if who.EntityName != "" {
		if _, err := root.Write(ctx, "identity/entity/id/"+who.auth.EntityID, map[string]string{"name": who.EntityName}); err != nil {
			return err
		}
	}
	entity, err := root.Entity(ctx, who.auth.EntityID)
	if who.entityName = entity.Name; err == nil && who.Gone {
		err = root.RevokeAccessor(ctx, who.auth.Accessor)
	}
	return err
}

// policy is the HCL of what the person may do.
func (person Person) policy() string {
	may := person.May
	if may == nil {
		may = map[string][]string{story.Mount + "/*": {"read", "list"}}
	}
	var policy strings.Builder
	for _, path := range slices.Sorted(maps.Keys(may)) {
		list, _ := json.Marshal(may[path]) // of strings
		fmt.Fprintf(&policy, "path %q { capabilities = %s }\n", path, list)
	}
	return policy.String()
}

// replace notes what stands in the files of the case in place of what only this installation knows.
func (p *stage) replace(ctx context.Context, s *site.Site) error {
	pairs := [][2]string{{installationMark, s.Path()}, {vaultMark, s.Vault.Address()}}
	for _, who := range p.people {
		pairs = append(pairs, [2]string{who.Accessor, who.auth.Accessor}, [2]string{who.Entity, who.auth.EntityID})
		if who.Hash == "" {
			continue
		}
		hash, err := s.Vault.Root().AuditHash(ctx, story.AuditDevice, who.auth.Accessor)
		if err != nil {
			return err
		}
		pairs = append(pairs, [2]string{who.Hash, hash})
	}
	// The longest first: one may be the beginning of another.
	slices.SortFunc(pairs, func(a, b [2]string) int { return len(b[0]) - len(a[0]) })
	var texts []string
	for _, pair := range pairs {
		if pair[0] != "" && pair[1] != "" {
			texts = append(texts, pair[0], pair[1])
		}
	}
	p.replacer = strings.NewReplacer(texts...)
	return nil
}

// installationMark stands for the folder below which everything is installed, vaultMark for Vault's address.
const (
	installationMark = "{installation}"
	vaultMark        = "{vault}"
)
