package analysisd

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/versions"
)

const (
	// MaxHeader is the most that Frame puts before a body, so that a body of wazuh.MaxMessage-MaxHeader bytes always
	// fits.
	MaxHeader = 352
	// Location is what the alerts about our events have as their location.
	Location = "custom-vault"
	// mark stands behind the agent's address, where no agent can write: remoted makes that part of the header from
	// client.keys (remoted/secure.c), and the agent chooses only what follows "->". The rules for our events ask for
	// it. analysisd ends an address at its first hyphen (format/json_extended.c), so alerts do not show it.
	mark = "-" + Location

	maxNameBytes = 128 // authd's own bound for agent names
)

// What Frame can refuse.
var (
	ErrTooLong = errors.New("the event is too long for analysisd's socket")
	ErrBody    = errors.New("the event is not one line of JSON that begins with {\"")
	ErrAgentID = errors.New("the event's agent cannot be named")
)

// AgentRef is the agent in whose name an event is published. The zero value and id 000 are the manager.
type AgentRef struct {
	ID, Name, IP string
}

// agentOf is the agent that an event says it is about.
func agentOf(body []byte) AgentRef {
	agent := gjson.GetBytes(body, "custom_vault.agent")
	return AgentRef{ID: agent.Get("id").String(), Name: agent.Get("name").String(), IP: agent.Get("ip").String()}
}

// Dialect is how analysisd reads the header.
type Dialect int

// The dialects.
const (
	// Escaped is 4.4 and later: | escapes | and : (cleanevent.c:44-51).
	Escaped Dialect = iota
	// Plain is 4.3: the first colon ends the location, and nothing escapes it.
	Plain
)

// DialectOf is the dialect of a Wazuh version, written "4.3.11", "v4.3.11" or "Wazuh v4.3.11". What cannot be read
// counts as a version of today.
func DialectOf(version string) Dialect {
	if !versions.Before(version, "4.0") && versions.Before(version, "4.4") && versions.Known(version) {
		return Plain
	}
	return Escaped
}

// Frame is the datagram for one event: "1:[001] (vault-1) any-custom-vault->custom-vault:{…}", or "1:custom-vault:{…}"
// for the manager.
//
// An agent's name comes from alerts and is not trusted: characters with which it could end its place in the header
// become "_", and it is cut at 128 bytes. An address that is none becomes "any", as real agents have it. It refuses
// with ErrAgentID, ErrBody or ErrTooLong.
func Frame(agent AgentRef, body []byte, dialect Dialect) ([]byte, error) {
	if err := checkBody(body); err != nil {
		return nil, err
	}
	frame := make([]byte, 0, MaxHeader+len(body))
	if agent.ID != "" && agent.ID != string(wazuh.Manager) {
		if _, err := wazuh.ParseAgentID(agent.ID); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrAgentID, err)
		}
		name, ip := safeName(agent.Name), safeIP(agent.IP)
		if dialect == Plain {
			name = strings.ReplaceAll(name, ":", "_")
			if strings.Contains(ip, ":") {
				ip = "any"
			}
		} else {
			name, ip = escape(name), escape(ip)
		}
		for _, part := range [...]string{"1:[", agent.ID, "] (", name, ") ", ip, mark, "->", Location, ":"} {
			frame = append(frame, part...)
		}
	} else {
		frame = append(frame, "1:"+Location+":"...)
	}
	if frame = append(frame, body...); len(frame) > wazuh.MaxMessage {
		return nil, fmt.Errorf("%w: %d bytes with its header, at most %d are received", ErrTooLong, len(frame), wazuh.MaxMessage)
	}
	return frame, nil
}

// checkBody wants what Wazuh's json decoder takes (prematch ^{\s*", 0006-json_decoders.xml), on one line and without
// NUL, which would end it.
func checkBody(body []byte) error {
	if len(body) > wazuh.MaxMessage {
		return fmt.Errorf("%w: %d bytes, at most %d are received", ErrTooLong, len(body), wazuh.MaxMessage)
	}
	if len(body) < 2 || body[0] != '{' || body[1] != '"' || !utf8.Valid(body) || !gjson.ValidBytes(body) {
		return ErrBody
	}
	for _, c := range body {
		if c < ' ' {
			return fmt.Errorf("%w: a control character", ErrBody)
		}
	}
	return nil
}

func safeName(name string) string {
	name = strings.Map(func(r rune) rune {
		if r == utf8.RuneError || !unicode.IsPrint(r) || strings.ContainsRune("()[]<>", r) {
			return '_'
		}
		return r
	}, strings.ToValidUTF8(name, "_"))
	if name == "" {
		return "_"
	}
	return display.Prefix(name, maxNameBytes)
}

// safeIP is the address if it is one. A zone is not: it can be any text.
func safeIP(ip string) string {
	a, err := netip.ParseAddr(ip)
	if err != nil || a.Zone() != "" {
		return "any"
	}
	return a.String()
}

func escape(s string) string {
	return strings.ReplaceAll(strings.ReplaceAll(s, "|", "||"), ":", "|:")
}
