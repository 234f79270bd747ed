package api

import (
	"cmp"
	"encoding"
	"encoding/json"
	"net/http"
	"reflect"
	"slices"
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
		Schemas         map[string]*schema           `json:"schemas"`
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
		Name        string  `json:"name"`
		In          string  `json:"in"`
		Description string  `json:"description,omitempty"`
		Required    bool    `json:"required,omitempty"`
		Schema      *schema `json:"schema"`
	}
	body struct {
		Description string                        `json:"description,omitempty"`
		Required    bool                          `json:"required,omitempty"`
		Content     map[string]map[string]*schema `json:"content"`
	}
	schema struct {
		Ref         string             `json:"$ref,omitempty"`
		Type        string             `json:"type,omitempty"`
		Format      string             `json:"format,omitempty"`
		Description string             `json:"description,omitempty"`
		Enum        []string           `json:"enum,omitempty"`
		Required    []string           `json:"required,omitempty"`
		Nullable    bool               `json:"nullable,omitempty"`
		Items       *schema            `json:"items,omitempty"`
		Properties  map[string]*schema `json:"properties,omitempty"`
		Values      *schema            `json:"additionalProperties,omitempty"`
	}
)

// schemas collects the named schemas of a document.
type schemas struct {
	named map[string]*schema
	enums map[reflect.Type][]string
}

const (
	schemaPath = "#/components/schemas/"
	aboutAPI   = "x-right is the right that a token needs. Later releases can add fields, and values of enums."
)

// OpenAPI describes the routes that PublicHandler serves below a base URL.
func OpenAPI(base string) ([]byte, error) {
	all := schemas{named: make(map[string]*schema), enums: enums()}
	d := document{
		OpenAPI: "3.0.3", Servers: []map[string]string{{"url": base}}, Security: []map[string][]string{{"token": {}}},
		Info:  map[string]string{"title": "custom-vault", "version": "1", "description": aboutAPI},
		Paths: make(map[string]map[string]operation),
		Components: components{
			Schemas: all.named, SecuritySchemes: map[string]map[string]string{"token": {"type": "http", "scheme": "bearer"}},
		},
	}
	for _, e := range publicEndpoints() {
		if d.Paths[e.path] == nil {
			d.Paths[e.path] = make(map[string]operation)
		}
		d.Paths[e.path][strings.ToLower(e.method)] = all.operation(e)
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
	for status, kind := range errorKinds {
		if status == http.StatusNotFound || status == http.StatusMethodNotAllowed {
			continue // no route gives these
		}
		forms := content("text/plain", text)
		forms["application/json"] = map[string]*schema{"schema": all.of(reflect.TypeFor[Failure]())}
		o.Responses[strconv.Itoa(status)] = body{Description: kind.meaning, Content: forms}
	}
	if strings.Contains(e.path, "{id}") {
		o.Parameters = append(o.Parameters, parameter{Name: "id", In: "path", Required: true, Schema: text})
	}
	switch {
	case !hasFields(e.request):
	case e.method == http.MethodGet:
		for f := range e.request.Fields() {
			o.Parameters = append(o.Parameters, queryParameter(f))
		}
	default:
		o.Body = &body{Required: true, Content: content("application/json", all.ofRequest(e.request))}
	}
	return o
}

func queryParameter(f reflect.StructField) parameter {
	values := strings.FieldsFunc(f.Tag.Get("enum"), func(r rune) bool { return r == ',' })
	return parameter{Name: jsonName(f), In: "query", Description: f.Tag.Get("doc"), Schema: &schema{Type: "string", Enum: values}}
}

// ofRequest describes a request's body. What it requires does not follow from the tags, which describe what is written.
func (all schemas) ofRequest(t reflect.Type) *schema {
	row := requestSchemas[t.String()]
	name := cmp.Or(row.name, t.String())
	s := &schema{Type: "object", Description: row.description, Properties: make(map[string]*schema)}
	all.addFields(s, t)
	s.Required = row.required
	all.named[name] = s
	return &schema{Ref: schemaPath + name}
}

// of describes what encoding/json makes of a type. It adds each struct to the components.
func (all schemas) of(t reflect.Type) *schema {
	switch {
	case t.Kind() == reflect.Pointer:
		return all.of(t.Elem())
	case all.enums[t] != nil:
		return &schema{Type: "string", Enum: all.enums[t]}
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
		row := answerSchemas[t.String()]
		name := cmp.Or(row.name, t.String())
		if all.named[name] == nil {
			all.named[name] = &schema{Type: "object", Description: row.description, Properties: make(map[string]*schema)}
			all.addFields(all.named[name], t)
		}
		return &schema{Ref: schemaPath + name}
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
			all.addField(to, name, f)
		}
	}
}

func (all schemas) addField(to *schema, name string, f reflect.StructField) {
	property := all.of(f.Type)
	if property.Ref == "" { // OpenAPI 3.0 allows nothing beside a reference
		property.Description = f.Tag.Get("doc")
	}
	to.Properties[name] = property
	_, options, _ := strings.Cut(f.Tag.Get("json"), ",")
	isOptional := strings.Contains(options, "omitempty") || strings.Contains(options, "omitzero")
	if !isOptional && !slices.Contains(to.Required, name) {
		to.Required = append(to.Required, name)
	}
}
