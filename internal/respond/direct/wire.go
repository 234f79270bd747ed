// Package direct is the second way of an order: from a manager straight to "vault-seal serve", without Wazuh.
//
// A connection is TLS 1.3 with the protocol name "vault-seal/1". The service shows a certificate of Vault's authority. The
// manager shows the key that signs orders, so nobody else reaches the parser. It then writes one line:
//
//	status
//	order SIGNED-ORDER
//
// The service answers with lines of JSON: its Status, and for an order each Report until the work is done.
//
// This package carries bytes. It must never decide whether an order is obeyed.
package direct

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
)

// protocol is the version of all of this. Vault's own port does not offer it, though it has the same certificate.
const protocol = "vault-seal/1"

// Bounds of a connection.
const (
	maxRequest = 1 << 10 // bytes; an order has at most 512
	// maxReceived is all that the service reads of a connection, in bytes. A manager's handshake has about 2,300.
	maxReceived = 16 << 10
	maxAnswer   = 4 << 10 // bytes of one line
	maxReports  = 256
)

// Request is what a manager asks.
type Request struct {
	Order string // not verified yet; empty: only the status is wanted
}

func (r Request) line() string {
	if r.Order == "" {
		return "status\n"
	}
	return "order " + r.Order + "\n"
}

// readRequest takes no more than maxRequest bytes, and parses nothing before the line is whole.
func readRequest(from io.Reader) (Request, error) {
	line, err := bufio.NewReaderSize(from, maxRequest).ReadSlice('\n')
	if err != nil {
		return Request{}, fmt.Errorf("no line of at most %d bytes came: %w", maxRequest, err)
	}
	line = line[:len(line)-1]
	if bytes.ContainsFunc(line, func(r rune) bool { return r < ' ' || r > '~' }) {
		return Request{}, errors.New("the request is not printable ASCII")
	}
	signed, isOrder := strings.CutPrefix(string(line), "order ")
	switch {
	case isOrder && signed != "":
		return Request{Order: signed}, nil
	case string(line) == "status":
		return Request{}, nil
	}
	return Request{}, errors.New("the request is neither status nor an order")
}

// Status is what a service says of itself. Fields are only ever added.
type Status struct {
	Version string `json:"version"`
	Cluster string `json:"cluster"`
	Node    string `json:"node"`
	Halted  bool   `json:"halted,omitempty"`
	Token   Report `json:"token,omitzero"` // about the last renewal; zero: Vault has not answered one yet
}

// Report is one line of what vault-seal says. All of it is a node's word, and unchecked.
type Report struct {
	Level    string `json:"level"`
	Text     string `json:"text"`
	Reason   string `json:"reason,omitempty"`   // an order.Reason; 0.2.0 sends none
	Accessor string `json:"accessor,omitempty"` // of its token
}

// readAnswer reads one line into a Status or a Report. The error is io.EOF where the service has said all.
func readAnswer[T Status | Report](from *bufio.Reader) (answer T, err error) {
	line, err := from.ReadSlice('\n')
	if err == nil {
		err = json.Unmarshal(line, &answer)
	}
	return answer, err
}
