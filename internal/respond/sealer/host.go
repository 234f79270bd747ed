package sealer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/vault/vaultclient"
)

// CheckHost looks at what all nodes of this host need: how orders are told from forged ones, where reports go, and
// where obeyed orders are noted. The last two keep no Vault open. Without viaAgent it leaves out what only execd's way needs.
func CheckHost(cfg Config, viaAgent bool) (found []Finding) {
	if viaAgent {
		found = append(found, orders(cfg))
	}
	if cfg.halted() != "" {
		found = append(found, Finding{
			About: "halt", Verdict: Bad, Found: order.Halted, Remedy: "remove " + cfg.HaltFile, Code: order.ReasonHalted,
		})
	}
	judge := func(about, good, remedy string, err error) {
		if err != nil {
			found = append(found, Finding{About: about, Verdict: Doubtful, Found: err.Error(), Remedy: remedy})
			return
		}
		found = append(found, Finding{About: about, Verdict: Good, Found: good})
	}
	if cfg.ReportFile != "" {
		judge("report", "the report file can be written", "the manager does not get the results of its commands", CheckReport(cfg.ReportFile))
	}
	judge("memory", "commands are recorded, to reject replays", "a replayed command is carried out again", checkMemoryDir(cfg.MemoryDir))
	return append(found, queues(".")...) // vault-seal works in the agent's home
}

// CheckPeers looks whether the other nodes of the cluster can be asked. Without their answer nobody knows that a
// standby will never lead.
func CheckPeers(ctx context.Context, cfg Config) []Finding {
	ctx, cancel := context.WithTimeout(ctx, cfg.Timeout)
	defer cancel()
	found := make([]Finding, len(cfg.Peers))
	var peers sync.WaitGroup
	for i, peer := range cfg.Peers {
		peers.Go(func() {
			found[i] = Finding{About: "peer " + peer.Address, Verdict: Good, Found: "it answers"}
			if err := askPeer(ctx, cfg, peer); err != nil {
				why, remedy := Explain(err)
				found[i].Verdict, found[i].Found, found[i].Remedy = Doubtful, why, remedy
			}
		})
	}
	peers.Wait()
	return found
}

func askPeer(ctx context.Context, cfg Config, peer Peer) error {
	client, err := vaultclient.New(cfg.ClientOf(Node{Address: peer.Address, ServerName: peer.ServerName}, secret.Text{}))
	if err != nil {
		return err
	}
	defer client.Close()
	_, err = client.SealStatus(ctx)
	return err
}

// orders tells whether an order of the manager would be obeyed.
func orders(cfg Config) Finding {
	f := Finding{About: "orders", Verdict: Good}
	keys, err := cfg.PublicKeys()
	if err == nil {
		_, err = OwnAgent() // without its id, a signed order is refused
		if err != nil {
			f.Verdict, f.Found = Bad, err.Error()
			return f
		}
	}
	missing := errors.Is(err, fs.ErrNotExist)
	switch {
	case err == nil:
		f.Found = fmt.Sprintf("signatures are checked with %s, and unsigned commands: %s", display.Count(len(keys), "key"), cfg.Unsigned)
	case cfg.Unsigned == Refuse && missing:
		f.Verdict, f.Found, f.Remedy = Bad, "every command is rejected, "+
			"because there is no public key", "copy order.pub from the manager to "+cfg.OrderKeys
	case cfg.Unsigned == Refuse:
		f.Verdict, f.Found = Bad, "every command is rejected: "+err.Error()
	case missing:
		f.Verdict, f.Found, f.Remedy = Doubtful, "commands are not authenticated, "+
			"because there is no public key", "copy order.pub from the manager to "+cfg.OrderKeys
	default:
		f.Verdict, f.Found = Doubtful, "signatures cannot be checked: "+err.Error()
	}
	return f
}

func checkMemoryDir(dir string) error {
	memory, err := OpenMemory(dir)
	if err != nil {
		return err
	}
	_, err = memory.Marks()
	return errors.Join(err, memory.Check(), memory.Close())
}
