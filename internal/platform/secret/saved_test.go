package secret

import (
	"os"
	"path/filepath"
	"testing"

	"custom-vault/test/golden"
)

func TestSecretsAreReadAsPeopleSaveThem(t *testing.T) {
	t.Parallel()
	const token = "not-a-real-token"
	for content, want := range map[string]struct{ secret, refusal string }{
		token + " \n":                    {secret: token},
		token + "\n\n":                   {secret: token},
		"\r\n\t" + token + "\r\n":        {secret: token},
		"\xff\xfea\x00b\x00\r\x00\n\x00": {secret: "ab"},
		" pass word! \n\n":               {secret: " pass word! "},
		`"pass word!"`:                   {secret: `"pass word!"`},
		`"` + token + "\"\n":             {refusal: "quotation marks"},
		"“" + token + "”":                {refusal: "quotation marks"},
		"export VAULT_TOKEN=hvs.abc\n":   {refusal: "an assignment"},
		token + "\n\n" + token:           {refusal: "two lines"},
		" \n":                            {refusal: "empty"},
	} {
		path := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(path, []byte(content), 0o400); err != nil {
			t.Fatal(err)
		}
		got, err := ReadFile(path)
		if string(got.Reveal()) != want.secret || (err != nil) != (want.refusal != "") {
			t.Errorf("%q is read as %q, %v; want %+v", content, got.Reveal(), err, want)
		}
		if want.refusal != "" {
			golden.CheckError(t, want.refusal, err)
		}
	}
}
