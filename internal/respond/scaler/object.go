package scaler

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"custom-vault/internal/platform/display"
)

// object has what is read of a StatefulSet, a pod, or the Status that stands in the place of either.
type object struct {
	Kind     string
	Message  string
	Details  struct{ Name string }
	Metadata metadata
	Spec     struct {
		Replicas  *int
		Retention struct{ WhenScaled string } `json:"persistentVolumeClaimRetentionPolicy"`
		Claims    []struct{}                  `json:"volumeClaimTemplates"`
		Template  struct {
			Spec struct{ Containers []container }
		}
	}
	Status json.RawMessage // an object, but a word in a Status
}

type metadata struct {
	Labels, Annotations map[string]string
	Owners              []struct{ Kind, Name string } `json:"ownerReferences"`
	Managers            []struct{ Manager string }    `json:"managedFields"`
}

type container struct {
	Name  string
	Probe struct {
		HTTP struct{ Path string } `json:"httpGet"`
		Exec struct{ Command []string }
	} `json:"livenessProbe"`
}

// replicas are how many pods a StatefulSet wants, and how many it has, those that are ending included.
func (o *object) replicas() (wanted, running int, err error) {
	var status struct{ Replicas *int }
	if o.Kind != "StatefulSet" || o.Spec.Replicas == nil || json.Unmarshal(o.Status, &status) != nil || status.Replicas == nil {
		return 0, 0, fmt.Errorf("expected a StatefulSet, got %.40q", o.Kind)
	}
	return *o.Spec.Replicas, *status.Replicas, nil
}

// restartsSealed names a container whose liveness probe fails while Vault is sealed; empty: none is recognised.
func (o *object) restartsSealed() string {
	for _, c := range o.Spec.Template.Spec.Containers {
		path, query, _ := strings.Cut(c.Probe.HTTP.Path, "?")
		values, _ := url.ParseQuery(query) // Vault skips what it cannot read, too
		code := values.Get("sealedcode")
		passes := len(code) == 3 && (code[0] == '2' || code[0] == '3')
		script := strings.Join(c.Probe.Exec.Command, " ")
		if strings.HasSuffix(path, "/sys/health") && !passes ||
			strings.Contains(script, "vault status") || strings.Contains(script, "bao status") {
			return display.Line(c.Name, 64)
		}
	}
	return ""
}

// replicasIgnored is the annotation by which an operator says that no controller sets the replicas back.
const replicasIgnored = "custom-vault/replicas-ignored"

// controller names who would scale the StatefulSet up again, by the marks that it leaves; empty: there are none.
func (m *metadata) controller() string {
	byArgo := func(field struct{ Manager string }) bool { return strings.HasPrefix(field.Manager, "argocd") }
	switch {
	case m.Annotations[replicasIgnored] == "true":
	case len(m.Owners) > 0:
		return "its owner, " + display.Word(m.Owners[0].Kind, 64) + " " + display.Word(m.Owners[0].Name, 64)
	case m.Annotations["argocd.argoproj.io/tracking-id"] != "", m.Labels["argocd.argoproj.io/instance"] != "",
		slices.ContainsFunc(m.Managers, byArgo):
		return "Argo CD"
	case m.Labels["kustomize.toolkit.fluxcd.io/name"] != "", m.Labels["helm.toolkit.fluxcd.io/name"] != "":
		return "Flux"
	}
	return ""
}
