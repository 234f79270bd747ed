package conn

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// loginDue says whether to get a token: there is none, its file changed, or an AppRole's has become invalid. A file
// that was written anew with the same token is a wish to try it again.
func (k *Keeper) loginDue() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.source.AppRole != nil {
		return (k.token.Empty() || k.invalid) && k.pace.due(k.now())
	}
	if k.token.Empty() {
		return true
	}
	now, err := readCredential(k.source.File)
	return err == nil && (!now.text.Equal(k.token) || k.invalid && !now.written.Equal(k.written))
}

func (k *Keeper) hasToken() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return !k.token.Empty()
}

// Begin is Login for who stays: it learns besides how our own token shows in audit records, so that the first requests
// in its name are known as ours. What could not be learned, Run goes on with.
func (k *Keeper) Begin(ctx context.Context) error {
	if err := k.Login(ctx); err != nil {
		return err
	}
	k.step(ctx)
	return nil
}

// Login gets a token and hands it to the cluster: for who asks once and ends. Run does it itself.
func (k *Keeper) Login(ctx context.Context) error {
	token, accessor, err := k.fetch(ctx)
	if err == nil {
		err = k.vault.SetToken(token.text)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if err != nil {
		if errors.Is(err, errNotAsked) {
			k.invalid = k.invalid || k.token.Empty() // Vault has said so before
		} else {
			k.pace.refused(k.now())
		}
		k.vault.Hold(k.token.Empty()) // a request without a token is refused, and nobody knows whose it was
		k.problem.Set(k.name + " cannot be used: " + err.Error())
		return err
	}
	k.pace.given(k.now())
	k.token, k.written, k.renewAt, k.ends = token.text, token.written, time.Time{}, time.Time{}
	k.invalid, k.known, k.hashed = false, false, false
	k.own.Valid, k.own.Accessors = true, nil
	k.addAccessor(accessor)
	if k.source.AppRole != nil {
		k.problem.Set("") // Vault gave it; what a file holds is to be seen
	} else {
		k.own.EntityID = ""
	}
	k.onToken()
	return nil
}

func (k *Keeper) fetch(ctx context.Context) (token credential, accessor string, err error) {
	role := k.source.AppRole
	if role == nil {
		if token, err = readCredential(k.source.File); err == nil {
			err = k.checkToken(token)
		}
		return token, "", err
	}
	id, err := secret.ReadFile(role.SecretIDFile)
	if err != nil {
		return credential{}, "", err
	}
	sum := sumOf("login "+role.Mount+" "+role.RoleID, id)
	if err := k.checkSecret(sum); err != nil {
		return credential{}, "", err
	}
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	path := "auth/" + strings.Trim(role.Mount, "/") + "/login"
	answer, failure := k.vault.Call(ctx, vaultcluster.Update, path, map[string]any{"role_id": role.RoleID, "secret_id": string(id.Reveal())})
	if failure != vaultclient.None && failure != vaultclient.Canceled && !failure.AnswersNothing() {
		k.memory.note(k.cluster, verdict{Sum: sum, Refused: k.now()})
	}
	switch {
	case failure == vaultclient.Rejected:
		return credential{}, "", k.refusedSecret(path, id)
	case failure != vaultclient.None:
		return credential{}, "", fmt.Errorf("log in at %s: %w", path, vaultcluster.ErrorOf(failure))
	case answer.Auth == nil || answer.Auth.Token.Empty():
		return credential{}, "", errors.New("log in at " + path + ": the answer has no token")
	}
	k.memory.note(k.cluster, verdict{Sum: sum})
	k.mu.Lock()
	k.accepted = id
	k.mu.Unlock()
	return credential{text: answer.Auth.Token}, answer.Auth.Accessor, nil
}

// refusedSecret says what to do about a secret id that Vault does not take. All bad ids have the same answer; one that
// was good before has come to its end.
func (k *Keeper) refusedSecret(path string, id secret.Text) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if id.Equal(k.accepted) {
		k.unfit.Set("the secret id was good before and is refused now: it is used up, expired or destroyed. " +
			"Set secret_id_num_uses=0 and secret_id_ttl=0 on the role, and issue a new secret id")
	}
	return fmt.Errorf("log in at %s: %w: role id or secret id refused: write a new secret id into %s", path, vaultcluster.ErrNotPermitted, k.source.AppRole.SecretIDFile)
}
