package setup

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/wazuh/manager"
	"custom-vault/test/golden"
)

// People replace the certificate of the Wazuh API, or let it expire.
func TestTheCertificateOfTheAPI(t *testing.T) {
	t.Parallel()
	with := func(name string, lasts time.Duration) (*api, error) {
		public, private, err := ed25519.GenerateKey(nil)
		must(t, err)
		template := &x509.Certificate{DNSNames: []string{name}, NotAfter: time.Now().Add(lasts)}
		raw, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
		must(t, err)
		path := filepath.Join(t.TempDir(), "server.crt")
		must(t, os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw}), 0o600))
		return (&Setup{Answers: Default()}).apiOf(manager.Manager{API: manager.API{Port: 55000, Certificate: path}})
	}
	a, err := with("wazuh.example.com", 24*time.Hour)
	must(t, err)
	if text := string(withAPI(nil, a, "/etc")); !strings.Contains(text, `server_name: "wazuh.example.com"`) {
		t.Errorf("the configuration is\n%s", text)
	}
	_, err = with("localhost", -time.Hour)
	if err == nil {
		t.Fatal("an expired certificate is taken")
	}
	golden.Check(t, "expired", golden.MaskTimes(err.Error()))
}
