package accessorindex

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/smallfile"
)

// maxFile bounds the index's file, in bytes: 150,000 accessors on two devices take 32 MB.
const maxFile = 64 << 20

// savedIndex is the index at rest. Accessors are no secret by themselves, but whoever may use them needs nothing else
// to revoke a token: mode 0600.
type savedIndex struct {
	V       int                    `json:"v"`
	Devices map[string]savedDevice `json:"devices"`
}

type savedDevice struct {
	Canary string            `json:"canary"`
	Hashes map[string]string `json:"hashes"` // accessor → hash
}

// load reads the index of an earlier life. One that is missing or broken is no error: it is made anew.
func (x *Index) load() error {
	if x.file == "" {
		return nil
	}
	content, err := smallfile.Read(x.file, smallfile.Want{What: "index of hashed accessors", Most: maxFile, Guard: smallfile.State})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("%w (it is rebuilt if you remove it)", err)
	}
	var at savedIndex
	if err := json.Unmarshal(content, &at); err != nil || at.V != 1 {
		x.report(report.Entry{Level: report.Error, Text: fmt.Sprintf("lookup: the index of hashed accessors %s cannot be read; the daemon builds a new one", x.file)})
		return nil
	}
	for _, device := range x.devices {
		x.canaries[device] = at.Devices[device].Canary
		for accessor, hash := range at.Devices[device].Hashes {
			x.known[device][accessor] = hash
			x.byHash[hash] = accessor
		}
	}
	return nil
}

// save writes the index so that a crash leaves the old or the new one.
func (x *Index) save() {
	if x.file == "" {
		return
	}
	x.mu.Lock()
	at := savedIndex{V: 1, Devices: make(map[string]savedDevice)}
	for _, device := range x.devices {
		at.Devices[device] = savedDevice{Canary: x.canaries[device], Hashes: x.known[device]}
	}
	content, err := json.Marshal(at)
	x.mu.Unlock()
	if err == nil {
		err = smallfile.Replace(x.file, content)
	}
	if err != nil {
		x.report(report.Entry{Level: report.Error, Text: "lookup: the index of hashed accessors could not be stored: " + err.Error()})
	}
}
