package revoke

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// How it can end that an entity was disabled. Rules 100986 and following go by these words.
const (
	endEnabled = "enabled"    // custom-vault has enabled it, and Vault says so
	endBefore  = "overtaken"  // somebody has enabled it before, or deleted it
	endLeft    = "left"       // somebody has changed it meanwhile, so it stays disabled until a person enables it
	endLonger  = "prolonged"  // another response keeps it disabled
	endNever   = "not-needed" // it never came to be disabled
	endLost    = "given-up"   // the configuration has no way to enable it any more
)

// Ends are all ways in which it can end.
func Ends() []string { return []string{endEnabled, endBefore, endLeft, endLonger, endNever, endLost} }

// givenUpAfter is how long an entity is waited for whose cluster is not in the configuration any more.
const givenUpAfter = 24 * time.Hour

// pollEvery is how often it is looked whose time is over.
const pollEvery = time.Second

// Run enables entities again when their time is over, until ctx ends. What came to its end while nobody ran, or while
// Vault did not answer, is done late.
func (d *Desk) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		if err := d.enableDue(ctx); ctx.Err() == nil && !errors.Is(err, ErrNotYet) {
			why := ""
			if err != nil {
				why = "an entity whose time is over stays disabled for now: " + err.Error()
			}
			d.overdue.Set(why)
			d.looked.Store(true)
		}
		_ = d.revokeLateOrphans(ctx) // what has failed is tried at the next look
		wait.For(ctx, pollEvery)
	}
	return nil
}

func (d *Desk) enableDue(ctx context.Context) error {
	all, err := d.Store.Disabled(ctx, "")
	for _, one := range all {
		if one.Until.IsZero() || d.Now().Before(one.Until) {
			continue
		}
		_, failed := d.enable(ctx, one, "")
		err = errors.Join(err, failed)
	}
	return err
}

// Undo enables again, in somebody's name, whom custom-vault has disabled because of an incident or a plan, or an entity
// by its id. It says for each how that has ended.
func (d *Desk) Undo(ctx context.Context, of, by string) (said []string, err error) {
	all, err := d.Store.Disabled(ctx, "")
	for _, one := range all {
		if of != one.Incident && of != one.Plan && of != one.Entity {
			continue
		}
		ended, failed := d.enable(ctx, one, by)
		if failed == nil {
			text, _ := ended.endText(by)
			said = append(said, text)
		}
		err = errors.Join(err, failed)
	}
	return said, err
}

// enable ends that an entity is disabled; by is the person who wants it, and empty where its time is over. Whoever has
// changed the entity since has looked at it, and is not overruled but by a person.
func (d *Desk) enable(ctx context.Context, one Disabled, by string) (Disabled, error) {
	c, ready := d.cluster(one.Cluster)
	switch _, known := d.Clusters[one.Cluster]; {
	case !known && by == "" && d.Now().Sub(one.Until) > givenUpAfter:
		return d.end(ctx, one, endLost, by)
	case !known:
		return one, one.failed(ready)
	case d.ObserveOnly:
		ready = errors.New("decide.observe_only is set")
	}
	all, err := d.Store.Disabled(ctx, "")
	if err != nil {
		return one, err
	}
	keeps := func(other Disabled) bool {
		return other.Plan != one.Plan && other.about(one) && (by != "" || other.Until.IsZero() || other.Until.After(one.Until) && other.Until.After(d.Now()))
	}
	if slices.ContainsFunc(all, keeps) {
		return d.end(ctx, one, endLonger, by)
	}
	now, failure := c.find(ctx, one.Namespace, one.Entity)
	switch {
	case failure == vaultclient.NotFound:
		return d.end(ctx, one, endBefore, by)
	case failure != vaultclient.None:
		return one, one.failed(vaultcluster.ErrorOf(failure))
	case !now.disabled:
		return d.end(ctx, one, one.whoEnabled(), by)
	case ready != nil: // a person may enable it by hand meanwhile, which is seen above
		return one, one.failed(ready)
	case by == "" && !one.Enabling && one.Changed != "" && now.changed != one.Changed:
		return d.end(ctx, one, endLeft, by)
	}
	one.Enabling = true // whoever goes on after a crash has to know that it was us
	if err := d.Store.KeepDisabled(ctx, one); err != nil {
		return one, err
	}
	if failure := c.setDisabled(ctx, now.namespace, one.Entity, false); failure != vaultclient.None {
		return one, one.failed(vaultcluster.ErrorOf(failure))
	}
	if now, failure = c.find(ctx, now.namespace, one.Entity); failure != vaultclient.None || now.disabled {
		return one, one.failed(errors.New("Vault does not say that it is enabled")) //nolint:staticcheck // a name
	}
	return d.end(ctx, one, endEnabled, by)
}

// whoEnabled says how it has come that the entity is not disabled now.
func (d Disabled) whoEnabled() string {
	switch {
	case d.Enabling:
		return endEnabled
	case d.Changed == "":
		return endNever
	}
	return endBefore
}

func (d Disabled) failed(err error) error {
	return fmt.Errorf("entity %s of cluster %s: %w", d.Entity, d.Cluster, err)
}

// end keeps how it has ended, and tells it where that matters.
func (d *Desk) end(ctx context.Context, one Disabled, how, by string) (Disabled, error) {
	one.Ended, one.How = d.Now(), how
	said, do := one.endText(by)
	entry := ledger.Entry{
		Kind: ledger.Proved, ID: "enabled " + one.Plan, At: one.Ended, Act: one.Plan, Ends: true, Action: escalation.Disable.String(), Outcome: how, By: by,
		Cluster: one.Cluster, Incident: one.Incident, Subject: "entity:" + one.Entity, Text: said,
	}
	var events []event.Message
	if how == endEnabled || how == endLeft || how == endLost {
		state := how
		if how == endLost {
			state = endLeft
		}
		message, err := event.MessageFor(event.Analysisd, event.Event{
			V: event.Version, Kind: event.KindResponse, ID: event.IDOf(event.KindResponse, one.Plan, how), Cluster: one.Cluster, Incident: one.Incident,
			Sentence: said + " Next: " + do + ".", Do: do,
			Response: &event.Response{Plan: one.Plan, Action: escalation.Disable.String(), State: state, Ordered: by},
		})
		if err != nil {
			return one, err
		}
		events = append(events, message)
	}
	if err := d.Store.EndDisabled(ctx, one, one.Ended, entry, events...); err != nil {
		return one, err
	}
	d.EventsWritten()
	d.Report(Enabled{one.Plan, one.Cluster, one.Entity, how})
	return one, nil
}

// endText says how it has ended that an entity was disabled, and what to do next.
func (d Disabled) endText(by string) (said, do string) {
	who := fmt.Sprintf("entity %s at Vault cluster %s", d.Entity, d.Cluster)
	if d.Name != "" {
		who = fmt.Sprintf("%s (entity %s) at Vault cluster %s", display.Word(d.Name, maxName), d.Entity, d.Cluster)
	}
	cause := "since the time is over for which it was disabled"
	if by != "" {
		cause = "by the order of " + display.Clip(display.Visible(by), maxName)
	}
	switch d.How {
	case endEnabled:
		return fmt.Sprintf("custom-vault has enabled %s again, %s: tokens that were not revoked work again, and so do logins.", who, cause),
			"see to it that the attacker has no login of this user any more: give the user a new password, secret id or key"
	case endLeft, endLost:
		why := "somebody has changed the entity since"
		if d.How == endLost {
			why = "the configuration has no token for this cluster any more (clusters[].responder_token_file)"
		}
		return fmt.Sprintf("The time is over for which custom-vault had disabled %s. But %s, so it stays disabled.", who, why),
			"if nobody wants that, enable it, as a Vault administrator: `vault write identity/entity/id/" + d.Entity + " disabled=false`"
	case endLonger:
		return fmt.Sprintf("Another response keeps %s disabled.", who), "nothing"
	case endNever:
		return fmt.Sprintf("%s was to be disabled, and never was.", who), "nothing"
	}
	return fmt.Sprintf("Somebody else has enabled or deleted %s.", who), "nothing"
}
