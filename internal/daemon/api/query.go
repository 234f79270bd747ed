package api

import (
	"fmt"
	"net/url"
	"reflect"
	"strings"

	"custom-vault/internal/daemon/service"
)

// The request of a GET is a struct of strings, which travel in the query by their JSON names.

// jsonName is what a field is called in JSON; empty: it is left out.
func jsonName(f reflect.StructField) string {
	switch name, _, _ := strings.Cut(f.Tag.Get("json"), ","); {
	case name == "-" || !f.IsExported():
		return ""
	case name != "":
		return name
	}
	return f.Name
}

// DecodeQuery fills such a struct. A parameter that it does not have is an error.
func DecodeQuery[Req any](query url.Values, into *Req) error {
	known := 0
	for f, value := range reflect.ValueOf(into).Elem().Fields() {
		if name := jsonName(f); query.Has(name) {
			known++
			value.SetString(query.Get(name))
		}
	}
	if known < len(query) {
		return fmt.Errorf("%w: the query has a parameter that is not known here", service.ErrHeld)
	}
	return nil
}

// EncodeQuery is the reverse.
func EncodeQuery[Req any](req Req) string {
	query := make(url.Values)
	for f, value := range reflect.ValueOf(req).Fields() {
		if value.String() != "" {
			query.Set(jsonName(f), value.String())
		}
	}
	return query.Encode()
}
