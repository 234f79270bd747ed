package ports

import "testing"

func TestAPortStaysReservedWhileItsServerIsDown(t *testing.T) {
	port, err := Free()
	if err != nil {
		t.Fatal(err)
	}
	if err := probe(port); err != nil {
		t.Errorf("its server cannot listen: %v", err)
	}
	if Claim(port) == nil {
		t.Error("the port was given out twice")
	}
}
