package config

import (
	"cmp"
	"fmt"
	"slices"

	"custom-vault/internal/platform/strictyaml"
)

// NotifyKind is what the configuration knows of a kind of destination. Package notify has the kinds.
type NotifyKind struct {
	Name string
	Keys []NotifyKey // that it adds to those of Notify; kinds may share one
	// Needs and Takes name its required and its optional keys, among Keys, token_file and sign_key_files. It is refused
	// the others.
	Needs, Takes []string
	Pager        bool // each message can wake a person

	DefaultURL func(Notify) string        // nil or empty: url or url_file is required
	CheckURL   func(address string) error // nil: https, which may also stand in url_file
	Check      func(Notify, FailFunc)     // further checks; may be nil
	Doubt      func(Notify) string        // what works today and will not; may be nil, or give nothing
}

// NotifyKey is a key that only some kinds of destinations have: a text, or a list of texts.
type NotifyKey struct {
	Name, Doc string
	List      bool
	Path      bool // the text is an absolute path
}

// FailFunc says what is wrong with a key of a destination.
type FailFunc func(key, format string, args ...any)

// notifyKinds is filled while package notify is initialised, and never changes afterwards.
var notifyKinds []NotifyKind

// RegisterNotifyKind makes a kind known. It may only be called while packages are initialised.
func RegisterNotifyKind(kind NotifyKind) { notifyKinds = append(notifyKinds, kind) }

func notifyKindNames() (names []string) {
	for _, kind := range notifyKinds {
		names = append(names, kind.Name)
	}
	return names
}

// notifyKeys are the keys of all kinds, each once.
func notifyKeys() (keys []NotifyKey) {
	for _, kind := range notifyKinds {
		for _, key := range kind.Keys {
			if !slices.Contains(keys, key) {
				keys = append(keys, key)
			}
		}
	}
	return keys
}

func extraKeys() (keys []strictyaml.ExtraKey) {
	for _, key := range notifyKeys() {
		keys = append(keys, strictyaml.ExtraKey{Name: key.Name, List: key.List})
	}
	return keys
}

// kind is the zero value where there is none of that name.
func (n *Notify) kind() NotifyKind {
	if i := slices.Index(notifyKindNames(), n.Kind); i >= 0 {
		return notifyKinds[i]
	}
	return NotifyKind{}
}

// notifyDoubts name the destinations whose service ends what they rely on.
func (cfg *Config) notifyDoubts() (doubts []string) {
	for i, to := range cfg.Destinations() {
		if doubt := to.kind().Doubt; doubt != nil && doubt(to) != "" {
			doubts = append(doubts, fmt.Sprintf("notify[%d]: %s", i, doubt(to)))
		}
	}
	return doubts
}

// Text is the value of a kind's own key; empty if it is not set.
func (n *Notify) Text(key string) string { return cmp.Or(n.Own[key], &strictyaml.Value{}).Text }

// List is the value of a kind's own key that holds a list.
func (n *Notify) List(key string) []string { return cmp.Or(n.Own[key], &strictyaml.Value{}).List }
