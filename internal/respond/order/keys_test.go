package order

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"slices"
	"strings"
	"testing"

	"custom-vault/test/golden"
)

func publicText(t *testing.T, letter string) string {
	t.Helper()
	_, public := newKey(letter)
	text, err := PublicText(public)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestKeysAreReadAsTheyWereWritten(t *testing.T) {
	t.Parallel()
	private, public := newKey("a")
	text, err := PrivateText(private)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := ParsePrivate(text); err != nil || !again.Equal(private) {
		t.Errorf("the private key: %v", err)
	}
	for name, c := range map[string]struct {
		text string
		want int
	}{
		"one":                           {publicText(t, "a"), 1},
		"two, during a rotation":        {publicText(t, "a") + publicText(t, "b"), 2},
		"the same twice":                {publicText(t, "a") + publicText(t, "a"), 1},
		"with a remark":                 {"# signs orders\n" + publicText(t, "a"), 1},
		"with the line ends of Windows": {strings.ReplaceAll(publicText(t, "a"), "\n", "\r\n"), 1},
	} {
		keys, err := ParsePublic([]byte(c.text))
		if err != nil || len(keys) != c.want || !keys[0].Equal(public) {
			t.Errorf("%s: %d keys, %v", name, len(keys), err)
		}
	}
}

func TestFilesOfKeysThatAreRefused(t *testing.T) {
	t.Parallel()
	private, _ := newKey("a")
	secret, err := PrivateText(private)
	if err != nil {
		t.Fatal(err)
	}
	curve, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKIXPublicKey(&curve.PublicKey)
	if err != nil {
		t.Fatal(err)
	}
	good := publicText(t, "a")
	for name, text := range map[string]string{
		"empty":             "",
		"a private key":     string(secret),
		"three keys":        good + publicText(t, "b") + publicText(t, "c"),
		"cut in the second": good + publicText(t, "b")[:60],
		"one damaged":       good + strings.Replace(publicText(t, "b"), "MC", "!!", 1),
		"another kind":      string(pem.EncodeToMemory(&pem.Block{Type: publicBlock, Bytes: der})),
	} {
		keys, err := ParsePublic([]byte(text))
		golden.CheckError(t, name, err)
		if keys != nil {
			t.Errorf("%s: %d keys", name, len(keys))
		}
	}
	for _, text := range [][]byte{nil, []byte(good), slices.Concat(secret[:40], secret[60:]), bytes.Replace(secret, []byte("MC"), []byte("MD"), 1)} {
		if _, err := ParsePrivate(text); err == nil || strings.Contains(err.Error(), "MC4") {
			t.Errorf("%.30q as a private key: %v", text, err)
		}
	}
}

// FuzzParsePublic: a file with keys never makes more keys than a host accepts, and never none.
func FuzzParsePublic(f *testing.F) {
	_, public := newKey("a")
	text, _ := PublicText(public)
	f.Add(text)
	f.Add([]byte("-----BEGIN PUBLIC KEY-----\n-----END PUBLIC KEY-----\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		if keys, err := ParsePublic(text); err == nil && (len(keys) == 0 || len(keys) > MaxKeys) {
			t.Errorf("%d keys", len(keys))
		}
	})
}
