package secret

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/sirupsen/logrus"

	"custom-vault/test/golden"
)

const planted = "hvs.PLANTEDplantedPLANTED"

func TestTextNeverShowsItself(t *testing.T) {
	t.Parallel()
	text := New([]byte(planted))
	type document struct{ Token Text }
	type holder struct {
		Exported   Text
		Pointer    *Text
		unexported Text
		list       []Text
		byName     map[string]Text
	}
	hold := holder{Exported: text, Pointer: &text, unexported: text, list: []Text{text}, byName: map[string]Text{"token": text}}
	shown := map[string]string{"String": text.String(), "error": fmt.Errorf("try %v: %w", text, os.ErrInvalid).Error()}
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%X", "%d", "%T", "%p", "%50v"} {
		shown["Text "+verb] = fmt.Sprintf(verb, text)
		shown["*Text "+verb] = fmt.Sprintf(verb, &text)
		shown["holder "+verb] = fmt.Sprintf(verb, hold)
		shown["*holder "+verb] = fmt.Sprintf(verb, &hold)
	}
	for name, marshal := range map[string]func(any) ([]byte, error){"json": json.Marshal, "yaml": yaml.Marshal, "xml": xml.Marshal} {
		for _, value := range []any{text, &text, document{text}} {
			out, err := marshal(value)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if !bytes.Contains(out, []byte(redacted)) {
				t.Errorf("%s of %T = %s, wanted %s in it", name, value, out, redacted)
			}
			shown[fmt.Sprintf("%s %T", name, value)] = string(out)
		}
	}
	for name, formatter := range map[string]logrus.Formatter{"logrus json": &logrus.JSONFormatter{}, "logrus text": &logrus.TextFormatter{}} {
		var out bytes.Buffer
		log := logrus.New()
		log.SetOutput(&out)
		log.SetFormatter(formatter)
		log.WithFields(logrus.Fields{"token": text, "holder": &hold}).Error(text)
		shown[name] = out.String()
	}
	var out bytes.Buffer
	slog.New(slog.NewJSONHandler(&out, nil)).Error("x", "token", text)
	slog.New(slog.NewTextHandler(&out, nil)).Error("x", "token", text)
	shown["slog"] = out.String()

	hex := fmt.Sprintf("%x", planted)
	for how, what := range shown {
		lower := strings.ToLower(what)
		if strings.Contains(lower, strings.ToLower(planted)) || strings.Contains(lower, hex) || strings.Contains(what, "104 118 115") {
			t.Errorf("%s shows the secret: %s", how, what)
		}
	}
	if got := string(text.Reveal()); got != planted {
		t.Errorf("Reveal() = %q", got)
	}
}

func TestTextOwnsItsBytes(t *testing.T) {
	t.Parallel()
	from := []byte(planted)
	text := New(from)
	from[0] = 'X'
	text.Reveal()[1] = 'X'
	if got := string(text.Reveal()); got != planted {
		t.Errorf("Reveal() = %q after the caller's bytes changed", got)
	}
	var zero Text
	if !zero.Empty() || zero.Reveal() != nil || text.Empty() {
		t.Error("the zero Text must be empty, and no other")
	}
	if !text.Equal(New([]byte(planted))) || text.Equal(zero) || text.Equal(New([]byte("other"))) || !zero.Equal(Text{}) {
		t.Error("Equal compares the secrets")
	}
}

func TestReadFileChecksTheFile(t *testing.T) {
	t.Parallel()
	write := func(content string, mode os.FileMode) func(*testing.T, string) {
		return func(t *testing.T, path string) {
			t.Helper()
			if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
			if err := os.Chmod(path, mode); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, c := range []struct {
		name    string
		refused bool
		make    func(*testing.T, string)
	}{
		{"0400", false, write(planted+"\n", 0o400)},
		{"0600", false, write(planted, 0o600)},
		{"line end of DOS", false, write(planted+"\r\n", 0o600)},
		{"readable by the group", true, write(planted, 0o440)},
		{"readable by all", true, write(planted, 0o644)},
		{"writable by others", true, write(planted, 0o602)},
		{"executable", true, write(planted, 0o700)},
		{"setuid", true, write(planted, 0o600|os.ModeSetuid)},
		{"a byte order mark", false, write("\ufeff"+planted+"\n", 0o600)},
		{"cut UTF-16", true, write("\xff\xfeh\x00v", 0o600)},
		{"empty", true, write("", 0o600)},
		{"only a newline", true, write("\n", 0o600)},
		{"two lines", true, write(planted+"\n"+planted+"\n", 0o600)},
		{"an empty line at the end", false, write(planted+"\n\n", 0o600)},
		{"carriage return inside", true, write("a\rb", 0o600)},
		{"NUL", true, write("a\x00b", 0o600)},
		{"too large", true, write(strings.Repeat("x", MaxFile+1), 0o600)},
		{"missing", true, func(*testing.T, string) {}},
		{"link to nothing", true, func(t *testing.T, path string) {
			if err := os.Symlink(path+".gone", path); err != nil {
				t.Fatal(err)
			}
		}},
		{"folder", true, func(t *testing.T, path string) {
			if err := os.Mkdir(path, 0o600); err != nil {
				t.Fatal(err)
			}
		}},
		{"FIFO", true, func(t *testing.T, path string) {
			if err := syscall.Mkfifo(path, 0o600); err != nil {
				t.Fatal(err)
			}
		}},
		{"symbolic link", true, func(t *testing.T, path string) {
			write(planted, 0o600)(t, path+".real")
			if err := os.Symlink(path+".real", path); err != nil {
				t.Fatal(err)
			}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "token")
			c.make(t, path)
			text, err := ReadFile(path)
			if !c.refused {
				if err != nil || string(text.Reveal()) != planted {
					t.Fatalf("ReadFile = %q, %v", text.Reveal(), err)
				}
				return
			}
			if err == nil {
				t.Fatal("it was taken")
			}
			golden.Check(t, "", err.Error())
			if !strings.Contains(err.Error(), path) || strings.Contains(err.Error(), planted) {
				t.Errorf("error %q must name the file and not its content", err)
			}
			if !text.Empty() {
				t.Error("a refused file must give nothing")
			}
		})
	}
}
