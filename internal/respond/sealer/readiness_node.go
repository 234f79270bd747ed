package sealer

import (
	"context"
	"slices"
	"sync"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"
)

// CheckNodes looks at every node at once. What it finds about one node stands together, in the order of the
// configuration.
func CheckNodes(ctx context.Context, cfg Config) []Finding {
	ctx, cancel := context.WithTimeout(ctx, cfg.Timeout)
	defer cancel()
	found := make([][]Finding, len(cfg.Nodes))
	var nodes sync.WaitGroup
	for i, node := range cfg.Nodes {
		nodes.Go(func() {
			inspection := inspection{node: node.Name}
			inspection.at(ctx, cfg, node)
			found[i] = inspection.found
		})
	}
	nodes.Wait()
	return slices.Concat(found...)
}

// inspection is what was found about one node so far.
type inspection struct {
	node     string
	accessor string
	found    []Finding
}

func (l *inspection) say(about string, verdict Verdict, found, remedy string) {
	l.found = append(l.found, Finding{Node: l.node, About: about, Verdict: verdict, Found: found, Remedy: remedy, Accessor: l.accessor})
}

func (l *inspection) at(ctx context.Context, cfg Config, node Node) {
	token, tokenErr := secret.ReadFile(cfg.TokenFile)
	client, err := vaultclient.New(cfg.ClientOf(node, token))
	if err != nil {
		l.say("configuration", Bad, err.Error(), "")
		return
	}
	defer client.Close()
	status, err := client.SealStatus(ctx)
	switch {
	case err != nil:
		why, remedy := Explain(err)
		l.say("vault", Bad, why, remedy)
	case status.Sealed:
		l.say("vault", Good, "it is sealed already", "")
	default:
		l.say("vault", Good, "it answers, and is not sealed", "")
		l.atRole(ctx, client, node, status)
		l.atService(ctx, node)
	}
	if err == nil && status.RecoverySeal {
		l.say("seal", Good, "auto-unseal: restarting its service unseals it again", "")
	}
	switch {
	case tokenErr != nil && cfg.AppRole != (AppRole{}):
		l.say("token", Doubtful, "there has to be a login first: "+tokenErr.Error(), "run vault-seal renew")
		if err == nil && !status.Sealed {
			l.rehearse(ctx, cfg, node)
		}
	case tokenErr != nil:
		l.say("token", Bad, tokenErr.Error(), "")
	case err != nil || status.Sealed:
		l.say("token", Doubtful, "whether it is valid cannot be seen now", "")
	default:
		if usable := l.atToken(ctx, client, cfg.AppRole != (AppRole{})); usable {
			l.rehearse(ctx, cfg, node)
		}
	}
}

// atRole looks whether the node leads its cluster: Vault seals no other.
func (l *inspection) atRole(ctx context.Context, client *vaultclient.Client, node Node, status vaultclient.SealStatus) {
	leader, err := client.Leader(ctx)
	l.judgeRole(node, status, leader, err)
}

func (l *inspection) judgeRole(node Node, status vaultclient.SealStatus, leader vaultclient.Leader, err error) {
	switch {
	case err != nil:
		why, remedy := Explain(err)
		l.say("role", Doubtful, "whether it leads its cluster is not known: "+why, remedy)
	case leader.HAEnabled && !leader.IsSelf && node.Service == nil && status.StorageType == "raft" && !status.StandbyReads():
		l.say("role", Bad, "it is a standby without a service: Vault refuses to seal the nodes that are left without a quorum",
			"run enrich setup --vault-unit vault on the manager, and copy this node's files again")
	case leader.HAEnabled && !leader.IsSelf && node.Service == nil:
		l.say("role", Doubtful, "it is a standby, which Vault seals only when it has become the leader", "name its service in the configuration, so that vault-seal can restart it")
	case leader.HAEnabled && !leader.IsSelf:
		l.say("role", Good, "it is a standby, which is sealed when it has become the leader, or restarted", "")
	default:
		l.say("role", Good, "it can be sealed as it is no standby", "")
	}
}

// atService looks whether the service is the right one: Vault answers, so it should run.
func (l *inspection) atService(ctx context.Context, node Node) {
	if node.Service == nil {
		return
	}
	runs, err := node.Service.Runs(ctx)
	switch {
	case err != nil:
		l.say("service", Doubtful, "whether it runs is not known: "+err.Error(), "")
	case !runs:
		l.say("service", Doubtful, "it does not run, though Vault answers", "name the one that runs this Vault")
	default:
		l.say("service", Good, "it is restarted or stopped if Vault cannot be sealed", "")
	}
}

// atToken looks whether the token lives, and for how long. It reports whether a seal could use it, or log in for another.
func (l *inspection) atToken(ctx context.Context, client *vaultclient.Client, appRole bool) (usable bool) {
	lifetime, err := TokenLifetime(ctx, client)
	l.accessor = lifetime.Accessor
	switch {
	case vaultclient.Classify(err) == vaultclient.OwnTokenInvalid && appRole:
		l.say("token", Doubtful, "it is not valid, so there has to be a login first", "run vault-seal renew")
		return true
	case err != nil:
		l.failed("token", "lookup-self", err)
		return false
	case lifetime.LimitedUses && !appRole:
		l.say("token", Bad, "it has a limited number of uses, which drills and renewals use up", "write one without num_uses into token_file")
		return false
	case lifetime.Never:
		l.say("token", Doubtful, "it never ends", "use an orphan token with a period and the policy wazuh-seal")
	case lifetime.IsShort():
		l.say("token", Doubtful, "it ends in "+display.Age(lifetime.Left), "run vault-seal renew by a timer")
	default:
		l.say("token", Good, "it is valid for "+display.Age(lifetime.Left), "")
	}
	return true
}

// failed explains why a question about the token has no answer.
func (l *inspection) failed(about, question string, err error) {
	switch vaultclient.Classify(err) {
	case vaultclient.Standby: // it would have asked the leader
		l.say(about, Doubtful, "no node leads the cluster, so the token cannot be looked at", "")
	case vaultclient.NotPermitted:
		l.say(about, Bad, "the token may not ask about itself ("+question+")", "write the policy wazuh-seal of this release into Vault")
	default:
		why, remedy := Explain(err)
		l.say(about, Bad, why, remedy)
	}
}
