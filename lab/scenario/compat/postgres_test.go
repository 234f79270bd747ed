package compat

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/postgres"
)

func startPostgres(t *testing.T) (*postgres.Installation, *postgres.Server) {
	t.Helper()
	if os.Getenv("POSTGRES_BIN") == "" {
		t.Skip("make test-postgres runs this test")
	}
	database, server, err := postgres.Start(t.Context())
	must(t, err)
	t.Cleanup(func() { must(t, database.Close()) })
	return database, server
}

// usePostgres starts a database, and has the installation keep its store there.
func (s *installation) usePostgres(t *testing.T) (*postgres.Installation, *postgres.Server) {
	t.Helper()
	database, server := startPostgres(t)
	password := s.Path("secrets", "postgres")
	must(t, os.WriteFile(password, []byte(database.Password), 0o400))
	s.configure(t, map[string]any{"store": map[string]any{
		"url": databaseURL(server), "manager": "master", "password_file": password, "ca_file": database.CAFile(),
	}})
	return database, server
}

func databaseURL(server *postgres.Server) string {
	return fmt.Sprintf("postgres://%s@%s/%s", postgres.Owner, server.Address(), postgres.Database)
}

// restrictLines are commands of psql that only its newest versions know.
var restrictLines = regexp.MustCompile(`(?m)^\\(un)?restrict .*\n`)

func dumpDatabase(t *testing.T, database *postgres.Installation, server *postgres.Server, file string) {
	t.Helper()
	passwords := filepath.Join(t.TempDir(), "pgpass")
	must(t, os.WriteFile(passwords, []byte("*:*:*:*:"+database.Password+"\n"), 0o600))
	url := databaseURL(server) + "?sslmode=verify-full&sslrootcert=" + database.CAFile() + "&passfile=" + passwords
	dump, err := exec.CommandContext(t.Context(), filepath.Join(os.Getenv("POSTGRES_BIN"), "pg_dump"), url).Output()
	must(t, err)
	var packed bytes.Buffer
	writer := gzip.NewWriter(&packed)
	_, err = writer.Write(restrictLines.ReplaceAll(dump, nil))
	must(t, err)
	must(t, writer.Close())
	must(t, os.WriteFile(file, packed.Bytes(), 0o644))
}

func restoreDatabase(t *testing.T, server *postgres.Server, file string) {
	t.Helper()
	reader, err := gzip.NewReader(strings.NewReader(read(t, file)))
	must(t, err)
	dump, err := io.ReadAll(reader)
	must(t, err)
	_, err = server.SQL(t.Context(), string(dump))
	must(t, err)
}

// includesInAnyOrder reports whether got has each value of want. Each item of a list needs an item of its own.
func includesInAnyOrder(path string, got, want gjson.Result) (reworded []rewording, ok bool) {
	switch {
	case want.IsArray():
		left := got.Array()
		for _, item := range want.Array() {
			i, found := closestItem(path, left, item)
			if i < 0 {
				return nil, false
			}
			reworded = append(reworded, found...)
			left = slices.Delete(left, i, i+1)
		}
		return reworded, true
	case want.IsObject():
		fields := got.Map()
		for key, field := range want.Map() {
			found, ok := includesInAnyOrder(path+"."+key, fields[key], field)
			if !ok {
				return nil, false
			}
			reworded = append(reworded, found...)
		}
		return reworded, true
	case isReworded(path, want.Str, got.Str):
		return []rewording{{want.Str, got.Str}}, true
	}
	return nil, want.Type == got.Type && want.String() == got.String()
}

// closestItem returns the index of the candidate that includes want with the fewest rewordings, or -1.
func closestItem(path string, candidates []gjson.Result, want gjson.Result) (index int, reworded []rewording) {
	index = -1
	for i, candidate := range candidates {
		found, ok := includesInAnyOrder(path, candidate, want)
		if ok && (index < 0 || len(found) < len(reworded)) {
			index = i
			reworded = found
		}
	}
	return index, reworded
}

func TestPostgresStoreOfEachReleaseLoadsWhole(t *testing.T) {
	t.Parallel()
	dumps, err := filepath.Glob("testdata/*/postgres/dump.sql.gz")
	if len(dumps) == 0 {
		t.Fatalf("no database is recorded: %v", err)
	}
	for _, dump := range dumps {
		recorded := filepath.Dir(dump)
		t.Run(filepath.Base(filepath.Dir(recorded)), func(t *testing.T) {
			t.Parallel()
			s := install(t, today)
			_, server := s.usePostgres(t)
			restoreDatabase(t, server, dump)
			wantStoreLoaded(t, s, recorded)
		})
	}
}
