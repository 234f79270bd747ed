package cases

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"syscall"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/vault/vaultproxy"
)

// vaultFault changes Vault itself, or what becomes of its answers to the daemon.
type vaultFault struct {
	Do   string `yaml:"vault"`
	Path string `yaml:"path"`
	Text string `yaml:"text"`
}

// The words for what is done to Vault itself.
func vaultWords() map[string]func(context.Context, *stage) error {
	return map[string]func(context.Context, *stage) error{
		"seal":   func(ctx context.Context, p *stage) error { _, err := p.Vault.Root().Seal(ctx); return err },
		"unseal": func(ctx context.Context, p *stage) error { return p.Vault.Unseal(ctx) },
		"kill":   func(_ context.Context, p *stage) error { p.Vault.Kill(); return nil },
		"start": func(ctx context.Context, p *stage) error {
			if err := p.Vault.Restart(ctx); err != nil {
				return err
			}
			return p.Vault.Unseal(ctx)
		},
		"freeze": func(_ context.Context, p *stage) error { return p.Vault.Signal(syscall.SIGSTOP) },
		"thaw":   func(_ context.Context, p *stage) error { return p.Vault.Signal(syscall.SIGCONT) },
	}
}

// spoils says that a proxy is needed.
func (f *vaultFault) spoils() bool { return vaultWords()[f.Do] == nil }

func (f *vaultFault) do(ctx context.Context, p *stage) error {
	if change, ok := vaultWords()[f.Do]; ok {
		return change(ctx, p)
	}
	if f.Do == "heal" {
		p.proxy.Heal()
		return nil
	}
	fault, err := f.fault()
	if err == nil {
		p.proxy.Spoil(p.real(f.Path), fault)
	}
	return err
}

func (f *vaultFault) fault() (vaultproxy.Fault, error) {
	word, value, _ := strings.Cut(f.Do, " ")
	switch word {
	case "cut":
		return vaultproxy.Fault{Cut: true}, nil
	case "refuse":
		return vaultproxy.Fault{Refuse: true}, nil
	case "slow":
		delay, err := time.ParseDuration(value)
		return vaultproxy.Fault{Delay: delay}, err
	}
	if status, err := strconv.Atoi(word); err == nil && status >= 400 && status < 600 {
		return vaultproxy.Fault{Status: status, Text: f.Text}, nil
	}
	return vaultproxy.Fault{}, unknownWord("vault", f.Do,
		"seal", "unseal", "kill", "start", "freeze", "thaw", "slow 3s", "cut", "refuse", "503", "heal")
}

// apiFault changes the Wazuh server API.
type apiFault struct {
	Do string `yaml:"api"`
}

func (f *apiFault) do(_ context.Context, p *stage) error {
	api := p.Manager.API()
	word, value, _ := strings.Cut(f.Do, " ")
	switch word {
	case "down":
		api.Down()
	case "up":
		return api.Up()
	case "slow":
		delay, err := time.ParseDuration(value)
		if err != nil {
			return err
		}
		api.SetLatency(delay)
	case "logout":
		api.RevokeTokens()
	default:
		return unknownWord("api", f.Do, "down", "up", "slow 3s", "logout")
	}
	return nil
}

// network cuts an agent off from its manager, or lets it send what it has.
type network struct {
	Do    string `yaml:"network"`
	Agent Word   `yaml:"agent"`
}

func (n *network) do(ctx context.Context, p *stage) error {
	id := site.Agent
	if n.Agent != "" {
		id = string(n.Agent)
	}
	agent := p.Manager.Agent(id)
	if agent == nil {
		return fmt.Errorf("network: there is no agent %s", id)
	}
	switch n.Do {
	case "cut off":
		agent.SuspendAgentd()
	case "gone":
		agent.StopAgentd()
	case "restarted":
		return agent.Restart(func() {})
	case "back":
		agent.ContinueAgentd()
		return p.Judged(ctx)
	default:
		return unknownWord("network", n.Do, "cut off", "back", "gone")
	}
	return nil
}

// responses are whether an agent runs active responses, by its own configuration.
type responses struct {
	Are string `yaml:"responses"`
}

func (r *responses) do(_ context.Context, p *stage) error {
	if r.Are != "enabled" && r.Are != "disabled" {
		return unknownWord("responses", r.Are, "enabled", "disabled")
	}
	return p.Manager.Agent(site.Agent).DisableResponses(r.Are == "disabled")
}
