package vaultclient

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/hashicorp/vault/api"
)

// StandbyReads reports whether the node may serve reads as a standby, also without quorum. OpenBao does from 2.5 on,
// unless disable_standby_reads is set, which its seal-status does not show. Such a standby accepts a request to seal.
// OpenBao 2.5 has no commit_date yet, so its version has to tell.
func (s SealStatus) StandbyReads() bool { return s.OpenBao || strings.HasPrefix(s.Version, "2.5.") }

// deadOnOpenBao reports whether err is OpenBao's refusal of a token that is of no use: a bare "permission denied". A
// policy's refusal has the form of a list. Vault gives the bare text for a live token whose entity is disabled, so the
// server has to be known, by the form of its tokens or by its seal-status. A locked-out login gets the same text.
func (c *Client) deadOnOpenBao(ctx context.Context, op string, err error) bool {
	var answer *api.ResponseError
	token := c.api.Token()
	if !errors.As(err, &answer) || answer.StatusCode != http.StatusForbidden || !slices.Equal(answer.Errors, []string{"permission denied"}) ||
		token == "" || strings.HasSuffix(op, "/login") || strings.HasSuffix(op, "sys/seal-status") {
		return false
	}
	if strings.HasPrefix(token, "s.") || strings.HasPrefix(token, "b.") {
		return true
	}
	status, failed := c.In("").SealStatus(ctx)
	return failed == nil && status.OpenBao
}
