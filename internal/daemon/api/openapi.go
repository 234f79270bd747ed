package api

import (
	"encoding"
	"encoding/json"
	"net/http"
	"path"
	"reflect"
	"strconv"
	"strings"
	"time"
)

// The parts of OpenAPI 3.0 that the table needs.
type (
	document struct {
		OpenAPI    string                          `json:"openapi"`
		Info       map[string]string               `json:"info"`
		Servers    []map[string]string             `json:"servers"`
		Security   []map[string][]string           `json:"security"`
		Paths      map[string]map[string]operation `json:"paths"`
		Components components                      `json:"components"`
	}
	components struct {
		Schemas         schemas                      `json:"schemas"`
		SecuritySchemes map[string]map[string]string `json:"securitySchemes"`
	}
	operation struct {
		ID         string          `json:"operationId"`
		Summary    string          `json:"summary"`
		Right      string          `json:"x-right"`
		Parameters []parameter     `json:"parameters,omitempty"`
		Body       *body           `json:"requestBody,omitempty"`
		Responses  map[string]body `json:"responses"`
	}
	parameter struct {
		Name     string  `json:"name"`
		In       string  `json:"in"`
		Required bool    `json:"required,omitempty"`
		Schema   *schema `json:"schema"`
	}
	body struct {
		Description string                        `json:"description,omitempty"`
		Required    bool                          `json:"required,omitempty"`
		Content     map[string]map[string]*schema `json:"content"`
	}
	schema struct {
		Ref        string             `json:"$ref,omitempty"`
		Type       string             `json:"type,omitempty"`
		Format     string             `json:"format,omitempty"`
		Nullable   bool               `json:"nullable,omitempty"`
		Items      *schema            `json:"items,omitempty"`
		Properties map[string]*schema `json:"properties,omitempty"`
		Values     *schema            `json:"additionalProperties,omitempty"`
	}
	schemas map[string]*schema
)

var refusals = map[int]string{
	http.StatusUnauthorized:       "The token is missing, unknown or expired",
	http.StatusForbidden:          "The token lacks the right",
	http.StatusConflict:           "The request is wrong, or a guard holds it back",
	http.StatusGone:               "There is no such thing",
	http.StatusTooManyRequests:    "Too many requests: see Retry-After",
	http.StatusServiceUnavailable: "The daemon is starting",
}

// OpenAPI describes the routes that PublicHandler serves below a base URL.
func OpenAPI(base string) ([]byte, error) {
	d := document{
		OpenAPI: "3.0.3", Servers: []map[string]string{{"url": base}}, Security: []map[string][]string{{"token": {}}},
		Info:  map[string]string{"title": "custom-vault", "version": "1", "description": "x-right is the right that a token needs."},
		Paths: make(map[string]map[string]operation),
		Components: components{
			Schemas: make(schemas), SecuritySchemes: map[string]map[string]string{"token": {"type": "http", "scheme": "bearer"}},
		},
	}
	for _, e := range publicEndpoints() {
		if d.Paths[e.path] == nil {
			d.Paths[e.path] = make(map[string]operation)
		}
		d.Paths[e.path][strings.ToLower(e.method)] = d.Components.Schemas.operation(e)
	}
	return json.MarshalIndent(d, "", "  ")
}

func content(mediaType string, of *schema) map[string]map[string]*schema {
	return map[string]map[string]*schema{mediaType: {"schema": of}}
}

func (all schemas) operation(e endpoint) operation {
	text := &schema{Type: "string"}
	o := operation{
		ID:      strings.ToLower(e.method) + strings.NewReplacer("/v1", "", "/", "_", "{id}", "one").Replace(e.path),
		Summary: e.summary, Right: string(e.right),
		Responses: map[string]body{"200": {Description: "Done", Content: content("application/json", all.of(e.response))}},
	}
	for code, means := range refusals {
		o.Responses[strconv.Itoa(code)] = body{Description: means, Content: content("text/plain", text)}
	}
	if strings.Contains(e.path, "{id}") {
		o.Parameters = append(o.Parameters, parameter{Name: "id", In: "path", Required: true, Schema: text})
	}
	switch {
	case !hasFields(e.request):
	case e.method == http.MethodGet:
		for f := range e.request.Fields() {
			o.Parameters = append(o.Parameters, parameter{Name: jsonName(f), In: "query", Schema: text})
		}
	default:
		o.Body = &body{Required: true, Content: content("application/json", all.of(e.request))}
	}
	return o
}

// of describes what encoding/json makes of a type. It adds each struct to the components.
func (all schemas) of(t reflect.Type) *schema {
	switch {
	case t.Kind() == reflect.Pointer:
		return all.of(t.Elem())
	case t == reflect.TypeFor[time.Time]():
		return &schema{Type: "string", Format: "date-time"}
	case t == reflect.TypeFor[[]byte]():
		return &schema{Type: "string", Format: "byte", Nullable: true}
	case t.Implements(reflect.TypeFor[json.Marshaler]()):
		return &schema{Nullable: true}
	case t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return &schema{Type: "string"}
	}
	switch t.Kind() {
	case reflect.String:
		return &schema{Type: "string"}
	case reflect.Bool:
		return &schema{Type: "boolean"}
	case reflect.Float32, reflect.Float64:
		return &schema{Type: "number"}
	case reflect.Slice, reflect.Array:
		return &schema{Type: "array", Nullable: t.Kind() == reflect.Slice, Items: all.of(t.Elem())}
	case reflect.Map:
		return &schema{Type: "object", Nullable: true, Values: all.of(t.Elem())}
	case reflect.Struct:
		name := path.Base(t.PkgPath()) + "." + t.Name()
		if all[name] == nil {
			all[name] = &schema{Type: "object", Properties: make(map[string]*schema)}
			all.addFields(all[name], t)
		}
		return &schema{Ref: "#/components/schemas/" + name}
	default:
		return &schema{Type: "integer"}
	}
}

func (all schemas) addFields(to *schema, t reflect.Type) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	for f := range t.Fields() {
		if f.Anonymous && f.Tag.Get("json") == "" {
			all.addFields(to, f.Type)
		} else if name := jsonName(f); name != "" {
			to.Properties[name] = all.of(f.Type)
		}
	}
}
