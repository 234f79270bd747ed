// Package dashboard imports our saved objects into Wazuh's dashboard. It must never replace an object that is not ours,
// nor send the password anywhere but to the verified address.
package dashboard

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"path"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/secret"
	snippets "custom-vault/ossec-snippets"
)

// File has the saved objects, below ossec-snippets. Their ids begin with custom-vault-.
const File = "dashboard/custom-vault.ndjson"

// FindingsFile has those for Wazuh 5.
const FindingsFile = "dashboard/custom-vault-wazuh5.ndjson"

// FirstPage is the path of the dashboard that leads to the others.
const FirstPage = "/app/dashboards#/view/custom-vault-incidents"

const (
	importTime = time.Minute
	maxAnswer  = 1 << 20
)

// Server is a Wazuh dashboard, and a login that may write saved objects.
type Server struct {
	Address  *url.URL
	Roots    *x509.CertPool // nil: those of the operating system
	User     string
	Password secret.Text
	Tenant   string // empty: the user's default
	Wazuh5   bool   // see HasFindings
}

// ErrRefused says that the login is wrong, or may not write.
var ErrRefused = errors.New("the dashboard refuses the user")

// HasFindings reports whether the dashboard has the index pattern of Wazuh 5's findings. Import reports why it cannot be asked.
func (s Server) HasFindings(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, importTime)
	defer cancel()
	address := s.Address.JoinPath("api/saved_objects/index-pattern", NamesFor(true).Events)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil)
	if err != nil {
		return false
	}
	response, err := s.send(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

// send adds the login, and follows no redirect.
func (s Server) send(request *http.Request) (*http.Response, error) {
	request.SetBasicAuth(s.User, string(s.Password.Reveal()))
	if s.Tenant != "" {
		request.Header.Set("securitytenant", s.Tenant)
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: s.Roots, MinVersion: tls.VersionTLS12}, DisableKeepAlives: true}
	return transport.RoundTrip(request)
}

// Import writes the objects over those of an earlier import, and says how many there are.
func (s Server) Import(ctx context.Context) (objects int, err error) {
	ctx, cancel := context.WithTimeout(ctx, importTime)
	defer cancel()
	request, err := s.request(ctx)
	if err != nil {
		return 0, err
	}
	response, err := s.send(request)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", s.Address, err)
	}
	defer response.Body.Close()
	var answer struct {
		Success *bool `json:"success"`
		Count   int   `json:"successCount"`
		Errors  []struct {
			ID    string `json:"id"`
			Error struct {
				Type string `json:"type"`
			} `json:"error"`
		} `json:"errors"`
	}
	unread := json.NewDecoder(io.LimitReader(response.Body, maxAnswer)).Decode(&answer)
	switch status := response.StatusCode; {
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return 0, fmt.Errorf("%w %s: status %d", ErrRefused, s.User, status)
	case status != http.StatusOK || unread != nil || answer.Success == nil:
		return 0, fmt.Errorf("%s answers with status %d, and not as a Wazuh dashboard does", s.Address, status)
	case *answer.Success:
		return answer.Count, nil
	case len(answer.Errors) == 0:
		return 0, errors.New("the dashboard says that the import has failed, and not why")
	case answer.Errors[0].Error.Type == "missing_references":
		return 0, errors.New("this tenant has no index pattern wazuh-alerts-* or wazuh-findings-v5*: " +
			"open Wazuh's dashboard in it once, which makes the pattern")
	}
	first := answer.Errors[0]
	return 0, fmt.Errorf("the dashboard refuses %s, the first being %s: %s",
		display.Count(len(answer.Errors), "object"), display.Word(first.ID, 100), display.Word(first.Error.Type, 100))
}

func (s Server) request(ctx context.Context) (*http.Request, error) {
	name := File
	if s.Wazuh5 {
		name = FindingsFile
	}
	objects, err := snippets.Files.ReadFile(name)
	if err != nil {
		return nil, err
	}
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, err := form.CreateFormFile("file", path.Base(File)) // the dashboard wants the ending .ndjson
	if err == nil {
		_, err = file.Write(objects)
	}
	if err = errors.Join(err, form.Close()); err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.Address.JoinPath("api/saved_objects/_import").String()+"?overwrite=true", &body)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", form.FormDataContentType())
	request.Header.Set("osd-xsrf", "true")
	return request, nil
}
