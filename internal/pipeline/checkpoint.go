package pipeline

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/source"
)

// With several managers the windows are in the store. A checkpoint is the windows and the baselines as they were at one cursor, in
// one commit. Whoever takes over loads it, and counts again what lies between that cursor and the committed one.

// Names of a checkpoint in the store.
const (
	MemoryOfWindows  = "windows"
	CheckpointCursor = "checkpoint"
)

// checkpointEvery bounds what a takeover has to count again.
const checkpointEvery = time.Minute

// windowsVersion begins the stored windows. observe.Save follows, as zstd in base64.
const windowsVersion = "1:"

// checkpoint is one that is taken, and not stored yet.
type checkpoint struct {
	commit store.Commit
	parts  []observe.Part
}

// takeCheckpoint runs between two jobs, and copies all at once: else an alert would be both in the copy and behind its cursor. It
// takes the place of one that could not be stored, which may be nil.
func (p *Pipeline) takeCheckpoint(unstored *checkpoint) *checkpoint {
	if p.committedAt == "" || len(p.unstored) > 0 {
		return unstored
	}
	c := &checkpoint{commit: store.Commit{At: p.deps.Now(), Bookmarks: map[string]string{CheckpointCursor: string(p.committedAt)}}}
	if unstored != nil {
		c.commit.Memories = unstored.commit.Memories
	}
	p.addBaselines(&c.commit, math.MaxInt)
	p.addCoverage(&c.commit, 0)
	next := p.Copy()
	for part, err := next(); err == nil; part, err = next() {
		c.parts = append(c.parts, part)
	}
	p.committedAt = ""
	return c
}

// storeCheckpoint returns the checkpoint if it is still to be stored.
func (p *Pipeline) storeCheckpoint(ctx context.Context, c *checkpoint) *checkpoint {
	if c == nil {
		return nil
	}
	windows, err := encodeWindows(c.parts)
	if err == nil {
		commit := c.commit
		commit.Memories = append([]store.Memory{{Kind: MemoryOfWindows, Last: commit.At, Detail: windows}}, commit.Memories...)
		err = p.deps.Store.Commit(context.WithoutCancel(ctx), commit)
	}
	if err != nil {
		p.report(report.Entry{Level: report.Warning, Text: "keep: the checkpoint could not be stored; a takeover would take longer", Err: err})
		return c
	}
	p.deps.OnCheckpoint(ctx)
	return nil
}

// keepCheckpoints stores one now and then, beside the stages.
func (p *Pipeline) keepCheckpoints(ctx context.Context, between chan<- func()) error {
	for ticks := time.Tick(checkpointEvery); ; {
		select {
		case <-ticks:
		case <-ctx.Done():
			return nil
		}
		taken := make(chan *checkpoint)
		select {
		case between <- func() { taken <- p.takeCheckpoint(p.checkpoint) }:
			p.checkpoint = p.storeCheckpoint(ctx, <-taken)
		case <-ctx.Done():
			return nil
		}
	}
}

func encodeWindows(parts []observe.Part) (string, error) {
	var packed bytes.Buffer
	packer, err := zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return "", err
	}
	err = observe.Save(packer, func() (part observe.Part, err error) {
		if len(parts) == 0 {
			return part, io.EOF
		}
		part, parts = parts[0], parts[1:]
		return part, nil
	})
	err = errors.Join(err, packer.Close())
	return windowsVersion + base64.StdEncoding.EncodeToString(packed.Bytes()), err
}

// RestoreWindows takes up those of a checkpoint. Recount has to follow.
func (m *Memory) RestoreWindows(stored store.Memory, now time.Time) error {
	text, ok := strings.CutPrefix(stored.Detail, windowsVersion)
	if !ok {
		return errors.New("a newer release has written the windows")
	}
	unpacker, err := zstd.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(text)), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return fmt.Errorf("read the windows: %w", err)
	}
	defer unpacker.Close()
	return m.Load(unpacker, true, now)
}

// Recounter returns a function that counts alerts which another process has handled since the checkpoint. It asks nobody, decides
// nothing and stores nothing. It is for the time before Run.
func (p *Pipeline) Recounter() func(source.Batch) {
	counted := make(map[alert.Key]bool)
	return func(batch source.Batch) {
		now := p.deps.Now()
		for _, line := range batch.Alerts {
			a := p.attribute(batch.Source, line)
			if line.Record == nil || a.Foreign() || counted[line.Key] || p.deps.Screen.MayBeOurs(line, a.Cluster) {
				continue
			}
			counted[line.Key], a.Arrived = true, arrivedAt(line.Timestamp, batch.Since, now)
			in := Identified{Accepted: a}
			var more bool
			if in.Identity, more = p.deps.Resolver.FromCache(a.Cluster, line, false); more {
				p.recognize(&in)
			}
			p.observe(in)
		}
		p.deps.OnProgress()
	}
}
