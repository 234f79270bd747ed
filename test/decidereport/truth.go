package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
)

// truth is the form of a story's truth.json, as lab/scenario/recorded/README.md describes it.
type truth struct {
	Scenario     string               `json:"scenario"`
	Kind         string               `json:"kind"`
	Expect       expect               `json:"expect"`
	Declared     told                 `json:"declared"`
	Identities   map[string]token     `json:"identities"`
	Entities     map[string]entity    `json:"entities"`
	AccessorHash map[string]string    `json:"accessor_hash"`
	Ended        map[string]time.Time `json:"ended"`
	// Entities are those at the end of the story. These are the ones that differed at its start, and that are gone.
	EntitiesStart map[string]entity `json:"entities_start"`
	Deleted       ids               `json:"deleted_entities"`
	Merged        ids               `json:"merged_entities"`
	Targets       map[string]string `json:"targets"` // by request: the accessor in its body
}

type expect struct {
	Min     escalation.Action `json:"min"`
	Max     escalation.Action `json:"max"`
	By      string            `json:"by"`
	Subject struct {
		Entity   string `json:"entity_id"`
		Accessor string `json:"accessor"`
		Address  string `json:"address"`
	} `json:"subject"`
	Also   []string `json:"also"`
	Never  []string `json:"never"`
	MaxFor []struct {
		Accessor string            `json:"accessor"`
		Max      escalation.Action `json:"max"`
	} `json:"max_for"`
}

type token struct {
	DisplayName      string         `json:"display_name"`
	Entity           string         `json:"entity_id"`
	Policies         []string       `json:"policies"`
	TokenPolicies    []string       `json:"token_policies"`
	IdentityPolicies []string       `json:"identity_policies"`
	Type             string         `json:"type"`
	Created          time.Time      `json:"creation_time"`
	TTL              int64          `json:"creation_ttl"`
	Path             string         `json:"path"`
	Orphan           bool           `json:"orphan"`
	Parent           string         `json:"parent"`
	Maker            string         `json:"created_by_accessor"`
	Metadata         map[string]any `json:"metadata"`
	Uses             int            `json:"num_uses"`
	Period           int64          `json:"period"`
}

type entity struct {
	Name    string `json:"name"`
	Aliases []struct {
		Name  string `json:"name"`
		Type  string `json:"mount_type"`
		Mount string `json:"mount_path"`
	} `json:"aliases"`
	Groups   people         `json:"groups"`
	Metadata map[string]any `json:"metadata"`
	Policies []string       `json:"policies"`
}

// told is what the operators have told.
type told struct {
	Networks map[string]texts `json:"networks"`
	Ours     struct {
		Accessor string `json:"accessor"`
		Address  string `json:"address"`
	} `json:"ours"`
	Jobs []struct {
		Name     string `json:"name"`
		Identity string `json:"identity"`
		Address  texts  `json:"address"`
		Network  texts  `json:"network"`
		Paths    texts  `json:"paths"`
		Does     string `json:"does"`
	} `json:"jobs"`
	Windows []struct {
		From      time.Time `json:"from"`
		To        time.Time `json:"to"`
		What      string    `json:"what"`
		Who       people    `json:"who"`
		Addresses texts     `json:"addresses"`
	} `json:"windows"`
	Protected  people `json:"protected"`
	Responders people `json:"responders"`
	HoneyPaths texts  `json:"honey_paths"`
	Policies   ids    `json:"approved_policies"`
}

// ids are the keys of an object, or a list.
type ids people

func (list *ids) UnmarshalJSON(text []byte) error {
	var object map[declared.Who]json.RawMessage
	if json.Unmarshal(text, &object) != nil {
		return (*people)(list).UnmarshalJSON(text)
	}
	*list = slices.Sorted(maps.Keys(object))
	return nil
}

// readsOnly is how operators describe a job that changes nothing.
var readsOnly = regexp.MustCompile(`^(lists and )?reads? (all of )?\S+$`)

// administers is how they describe a job that works in one place below sys/.
var administers = regexp.MustCompile(`^(?:reads?|writes?) (sys/[\w/-]*\w)/?\*?$`)

// pathsIn are the paths that the description of a job names. Those of secrets are not taken: a changed story has other
// mounts, and the same description.
func pathsIn(does string) []declared.Path {
	if found := administers.FindStringSubmatch(does); found != nil {
		return []declared.Path{declared.Path(found[1] + "*")}
	}
	return nil
}

// texts is one text or several.
type texts []string

func (t *texts) UnmarshalJSON(text []byte) error {
	var one string
	if json.Unmarshal(text, &one) == nil {
		if *t = nil; one != "" {
			*t = texts{one}
		}
		return nil
	}
	return json.Unmarshal(text, (*[]string)(t))
}

// people are names, or objects that say more; one may stand alone.
type people []declared.Who

func (p *people) UnmarshalJSON(text []byte) error {
	var list []json.RawMessage
	if json.Unmarshal(text, &list) != nil {
		list = []json.RawMessage{text}
	}
	for _, one := range list {
		var known struct {
			Entity   string `json:"entity_id"`
			Accessor string `json:"accessor"`
			ID       string `json:"id"`
			Name     string `json:"name"`
		}
		if json.Unmarshal(one, &known.Name) != nil {
			if err := json.Unmarshal(one, &known); err != nil {
				return err
			}
		}
		if name := cmp.Or(known.Entity, known.Accessor, known.ID, known.Name); name != "" {
			*p = append(*p, declared.Who(name))
		}
	}
	return nil
}

func readTruth(path string) (truth, error) {
	var known truth
	text, err := os.ReadFile(path)
	if err != nil {
		return truth{}, err
	}
	if err := json.Unmarshal(text, &known); err != nil {
		return truth{}, fmt.Errorf("%s: %w", path, err)
	}
	return known, nil
}

// configured is what the operators have told, as they would write it into the configuration.
func (t told) configured() (declared.Declared, error) {
	var d declared.Declared
	var err error
	network := func(name string, cidrs []string) string {
		if slices.ContainsFunc(d.Networks, func(n declared.Network) bool { return n.Name == name }) || err != nil {
			return name
		}
		next := declared.Network{Name: name}
		for _, text := range cidrs {
			var addresses declared.Addresses
			if wrong := addresses.UnmarshalText([]byte(text)); wrong != nil {
				err = fmt.Errorf("network %s: %w", name, wrong)
			}
			next.CIDRs = append(next.CIDRs, addresses)
		}
		d.Networks = append(d.Networks, next)
		return name
	}
	for _, name := range slices.Sorted(maps.Keys(t.Networks)) {
		network(name, t.Networks[name])
	}
	for _, job := range t.Jobs {
		next := declared.Job{Name: job.Name, Entity: declared.Who(job.Identity), ReadOnly: readsOnly.MatchString(job.Does)}
		for _, place := range append(job.Address, job.Network...) {
			next.Networks = append(next.Networks, network(place, []string{place}))
		}
		for _, path := range job.Paths {
			if strings.HasSuffix(path, "/") {
				path += "*"
			}
			next.Paths = append(next.Paths, declared.Path(path))
		}
		if len(next.Paths) == 0 {
			next.Paths = pathsIn(job.Does)
		}
		d.Jobs = append(d.Jobs, next)
	}
	for _, window := range t.Windows {
		next := declared.Ceremony{From: window.From, Until: window.To, Who: window.Who, Why: window.What}
		for _, address := range window.Addresses {
			next.Networks = append(next.Networks, network(address, []string{address}))
		}
		d.Ceremonies = append(d.Ceremonies, next)
	}
	d.Protected, d.Responders = t.Protected, t.Responders
	for _, path := range t.HoneyPaths {
		d.HoneyPaths = append(d.HoneyPaths, declared.Path(path))
	}
	return d, err
}
