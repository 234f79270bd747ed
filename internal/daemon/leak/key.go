package leak

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/platform/smallfile"
)

const (
	keyVersion = 1
	maxKeyFile = 4096 // bytes
)

// keyFile is the content of fingerprint.key.
type keyFile struct {
	V       int       `json:"v"`
	Secret  []byte    `json:"secret"`
	Created time.Time `json:"created"`
}

// LoadKey reads the key of the fingerprints from the store's folder, and creates it if there is none.
func LoadKey(dir string, now time.Time) (*fingerprint.Key, error) {
	path := filepath.Join(dir, "fingerprint.key")
	text, err := smallfile.Read(path, smallfile.Want{What: "the key of the fingerprints", Most: maxKeyFile, Guard: smallfile.State})
	if errors.Is(err, fs.ErrNotExist) {
		return createKey(path, now)
	}
	if err != nil {
		return nil, err
	}
	var key fingerprint.Key
	var stored keyFile
	if json.Unmarshal(text, &stored) != nil || stored.V != keyVersion || len(stored.Secret) != len(key.Secret) {
		return nil, fmt.Errorf("%s is damaged or of a later release: move it away, and restart the daemon", path)
	}
	copy(key.Secret[:], stored.Secret)
	key.Created = stored.Created
	return &key, nil
}

func createKey(path string, now time.Time) (*fingerprint.Key, error) {
	key := fingerprint.Key{Created: now.UTC().Truncate(time.Second)}
	_, _ = rand.Read(key.Secret[:]) // it never fails
	text, err := json.Marshal(keyFile{V: keyVersion, Secret: key.Secret[:], Created: key.Created})
	if err == nil {
		err = smallfile.Replace(path, append(text, '\n'))
	}
	if err != nil {
		return nil, fmt.Errorf("create the key of the fingerprints: %w", err)
	}
	return &key, nil
}
