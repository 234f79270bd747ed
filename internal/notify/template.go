package notify

import (
	"context"

	"custom-vault/internal/platform/smallfile"
)

// maxTemplate is the largest template, in bytes.
const maxTemplate = 64 << 10

// ReadTemplate reads a template, and tries it.
func ReadTemplate(path string) (*Template, error) {
	text, err := smallfile.Read(path, smallfile.Want{What: "template", Most: maxTemplate, Guard: smallfile.Protected})
	if err != nil {
		return nil, err
	}
	return NewTemplate(string(text))
}

// sendTemplate sends what the template makes of a notice.
func (d *Destination) sendTemplate(ctx context.Context, n Notice, _ string) (answer, string, *Failure) {
	message, err := d.template.Write(n)
	if err != nil {
		return answer{}, "", failure(Rejected, "the message cannot be written: %v", err)
	}
	a, f := d.signed(ctx, n.Key(), message)
	return a, "", f
}
