package setup

import (
	"context"
	"strconv"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/vault/vaultclient"
)

const userAgentName = "Vault audited header User-Agent"

// userAgentHeader is the setting that makes Vault audit the User-Agent. Its text says whether the value is hashed.
type userAgentHeader struct{ *vaultclient.Client }

func headerState(hashed bool) changeset.State {
	return changeset.State{There: true, Text: optionLines(map[string]string{"hmac": strconv.FormatBool(hashed)})}
}

// Name implements changeset.Thing.
func (userAgentHeader) Name() string { return userAgentName }

// Read implements changeset.Thing. It reads the list, because the answer about a single header that is not audited is an error.
func (h userAgentHeader) Read(ctx context.Context) (changeset.State, error) {
	answer, err := h.Client.Read(ctx, "sys/config/auditing/request-headers")
	if err != nil {
		return changeset.State{}, err
	}
	headers, _ := answer.Data["headers"].(map[string]any)
	settings, audited := headers["user-agent"].(map[string]any)
	if !audited {
		return changeset.State{}, nil
	}
	hashed, _ := settings["hmac"].(bool)
	return headerState(hashed), nil
}

// Write implements changeset.Thing.
func (h userAgentHeader) Write(ctx context.Context, state changeset.State) error {
	if !state.There {
		return h.Remove(ctx, coverage.UserAgentPath)
	}
	hashed := string(state.Text) == string(headerState(true).Text)
	_, err := h.Submit(ctx, coverage.UserAgentPath, map[string]any{"hmac": hashed})
	return err
}

// auditUserAgent plans to audit the header where it is off. Hashing it was an administrator's choice, which stays. Setup goes on
// without the header if its token may not read the setting: earlier releases did not need that right.
func (s *Setup) auditUserAgent(ctx context.Context) []changeset.Change {
	header := userAgentHeader{s.vault}
	now, err := header.Read(ctx)
	if err != nil {
		s.say("Setup cannot tell whether the User-Agent is audited (%s). enrich status will say if it is missing.", vaultclient.Classify(err))
		return nil
	}
	if now.There {
		return nil
	}
	return []changeset.Change{{
		Thing: header, Want: changeset.Exactly(headerState(false)), Calls: put(coverage.UserAgentPath),
		About: "All audit devices will log it in plaintext. It shows when another program uses a token.",
	}}
}
