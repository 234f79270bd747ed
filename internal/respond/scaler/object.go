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
	Owners              []struct{ Kind, Name string }           `json:"ownerReferences"`
	Managers            []struct{ Manager, Subresource string } `json:"managedFields"`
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
		return 0, 0, fmt.Errorf("the answer is no StatefulSet but %.40q", o.Kind)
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
		if strings.HasSuffix(path, "/sys/health") && !passes || strings.Contains(script, "vault status") || strings.Contains(script, "bao status") {
			return display.Line(c.Name, 64)
		}
	}
	return ""
}

// ReplicasIgnored is the annotation by which an operator says that no controller sets the replicas back.
const ReplicasIgnored = "custom-vault/replicas-ignored"

// controller names who would scale the StatefulSet up again, by the marks that it leaves; empty: there are none.
func (m *metadata) controller() string {
	managedBy := func(prefix, subresource string) bool {
		return slices.ContainsFunc(m.Managers, func(f struct{ Manager, Subresource string }) bool {
			return strings.HasPrefix(f.Manager, prefix) && f.Subresource == subresource
		})
	}
	switch {
	case m.Annotations[ReplicasIgnored] == "true":
	case len(m.Owners) > 0:
		return "its owner, " + display.Word(m.Owners[0].Kind, 64) + " " + display.Word(m.Owners[0].Name, 64)
	case m.Annotations["argocd.argoproj.io/tracking-id"] != "", m.Labels["argocd.argoproj.io/instance"] != "", managedBy("argocd", ""):
		return "Argo CD"
	case m.Labels["kustomize.toolkit.fluxcd.io/name"] != "", m.Labels["helm.toolkit.fluxcd.io/name"] != "":
		return "Flux"
	case m.Labels["scaledobject.keda.sh/name"] != "", managedBy("keda", "scale"):
		return "KEDA"
	}
	return ""
}
