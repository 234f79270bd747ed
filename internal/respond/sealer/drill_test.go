package sealer

import (
	"encoding/json"
	"fmt"
	"testing"

	"custom-vault/internal/respond/order"
)

func payloads(t *testing.T, arguments any) []string {
	t.Helper()
	text, err := json.Marshal(arguments)
	if err != nil {
		t.Fatal(err)
	}
	return []string{
		fmt.Sprintf(`{"command":"add","parameters":{"extra_args":%s}}`, text),
		fmt.Sprintf(`{"wazuh":{"active_response":{"extra_arguments":%s}},"command":"enable"}`, text),
		fmt.Sprintf(`{"parameters":{"extra_args":[]},"wazuh":{"active_response":{"extra_arguments":%s}},"command":"enable"}`, text),
	}
}

func TestADrillStaysADrillInEveryPayload(t *testing.T) {
	t.Parallel()
	const drill, seal = "order=v1:p-1:1:prod:001:drill:9:9:c2ln", "order=v1:p-1:1:prod:001:seal:9:9:c2ln"
	for _, arguments := range []any{
		"plan=p-1 " + drill, "plan=p-1\t" + drill + "\n", "plan=p-1," + drill, `["plan=p-1", "` + drill + `"]`, "plan=p-1 check", " drill ",
		"plan=p-1 order=" + order.UnsignedDrill, "plan=p-1 roll-call", []string{"plan=p-1 " + drill}, []string{"plan=p-1 check"},
		[]string{seal, drill}, [][]string{{"plan=p-1", drill}}, map[string]string{"0": drill},
	} {
		for _, line := range payloads(t, arguments) {
			if m, err := ParseMessage([]byte(line)); err != nil || !m.Drill && !m.RollCall && !order.IsDrill(m.Signed) {
				t.Errorf("%s is read as a seal: %+v, %v", line, m, err)
			}
		}
	}
	for _, line := range payloads(t, "plan=p-1 "+seal) {
		if m, err := ParseMessage([]byte(line)); err != nil || m != (Message{Action: Do, Plan: "p-1", Signed: seal[len("order="):]}) {
			t.Errorf("%s: %+v, %v", line, m, err)
		}
	}
	for _, line := range payloads(t, []string{"this is no drill"}) {
		if m, err := ParseMessage([]byte(line)); err != nil || m.Drill {
			t.Errorf("a remark keeps %s from sealing: %v", line, err)
		}
	}
}
