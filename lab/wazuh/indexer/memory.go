package indexer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"
)

// memory answers the requests of the product and of the poller as OpenSearch 3 does. Each document is searchable at once.
type memory struct {
	router
	streams map[string]*stream
}

type stream struct {
	fields  map[string]string // type by dotted name
	indices []string
	docs    []document
}

type document struct {
	Index  string          `json:"_index"`
	ID     string          `json:"_id"`
	Source json.RawMessage `json:"_source"`
	Sort   [2]any          `json:"sort"`
	millis int64
}

func newMemory() *memory {
	m := &memory{streams: make(map[string]*stream)}
	m.handle("/", func(r *http.Request, body string) (int, any) {
		first, rest, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
		switch first {
		case "_index_template":
			fields := fieldsOf(gjson.Get(body, "template.mappings"), "")
			m.streams[strings.TrimSuffix(rest, "-template")] = &stream{fields: fields}
			return http.StatusOK, object{}
		case "_nodes":
			return http.StatusOK, object{"nodes": object{"lab": object{"timestamp": time.Now().UnixMilli()}}}
		case "_mget":
			return http.StatusOK, object{"docs": m.get(gjson.Get(body, "docs").Array())}
		case "_data_stream":
			return m.serveStream(r.Method, rest)
		}
		return m.serveIndex(first, rest, body)
	})
	return m
}

func fieldsOf(mapping gjson.Result, prefix string) map[string]string {
	fields := make(map[string]string)
	for name, field := range mapping.Get("properties").Map() {
		for inner, kind := range fieldsOf(field, prefix+name+".") {
			fields[inner] = kind
		}
		if !field.Get("properties").Exists() {
			fields[prefix+name] = field.Get("type").Str
		}
	}
	return fields
}

func notFound(index string) object {
	return failure("index_not_found_exception", "no such index ["+index+"]")
}

func (m *memory) serveStream(method, name string) (int, any) {
	s := m.streams[name]
	switch {
	case s == nil:
		return http.StatusNotFound, notFound(name)
	case method == http.MethodDelete:
		delete(m.streams, name)
	case method == http.MethodPut:
		s.rollover(name)
	}
	var indices []object
	for _, index := range s.indices {
		indices = append(indices, object{"index_name": index})
	}
	return http.StatusOK, object{"data_streams": []object{{"name": name, "indices": indices}}}
}

func (s *stream) rollover(name string) {
	s.indices = append(s.indices, fmt.Sprintf(".ds-%s-%06d", name, len(s.indices)+1))
}

// backing returns the stream of a backing index, or nil.
func (m *memory) backing(index string) *stream {
	for _, s := range m.streams {
		if slices.Contains(s.indices, index) {
			return s
		}
	}
	return nil
}

func (m *memory) serveIndex(name, call, body string) (int, any) {
	s := cmp.Or(m.streams[strings.TrimSuffix(name, "*")], m.backing(name))
	if s == nil {
		return http.StatusNotFound, notFound(name)
	}
	call, argument, _ := strings.Cut(call, "/")
	switch call {
	case "_refresh":
	case "_rollover":
		s.rollover(name)
	case "_create":
		item := s.create(argument, body)
		return item["status"].(int), item
	case "_bulk":
		var items []object
		for pair := range slices.Chunk(strings.Split(strings.TrimSpace(body), "\n"), 2) {
			items = append(items, object{"create": s.create(gjson.Get(pair[0], "create._id").Str, pair[1])})
		}
		return http.StatusOK, object{"items": items}
	case "_search":
		return http.StatusOK, object{"hits": object{"hits": s.search(gjson.Get(body, "search_after").Array())}}
	case "_mapping":
		fields := object{}
		for field := range strings.SplitSeq(strings.TrimPrefix(argument, "field/"), ",") {
			if kind, ok := s.fields[field]; ok {
				fields[field] = object{"mapping": object{field[strings.LastIndex(field, ".")+1:]: object{"type": kind}}}
			}
		}
		return http.StatusOK, object{name: object{"mappings": fields}}
	default:
		return http.StatusBadRequest, failure("illegal_argument_exception", "the lab does not know "+call)
	}
	return http.StatusOK, object{}
}

// create writes to the newest backing index, and looks for the id only there.
func (s *stream) create(id, source string) object {
	index := s.indices[len(s.indices)-1]
	at, err := time.Parse(time.RFC3339, gjson.Parse(source).Map()["@timestamp"].Str)
	if err == nil {
		err = s.validate("", gjson.Parse(source))
	}
	item, status := object{}, http.StatusCreated
	switch {
	case err != nil:
		item, status = failure("mapper_parsing_exception", err.Error()), http.StatusBadRequest
	case s.find(index, id) != nil:
		item, status = failure("version_conflict_engine_exception", "document already exists"), http.StatusConflict
	default:
		s.docs = append(s.docs, document{index, id, json.RawMessage(source), [2]any{at.UnixMilli(), id}, at.UnixMilli()})
	}
	item["_index"], item["_id"], item["status"] = index, id, status
	return item
}

func (s *stream) validate(name string, value gjson.Result) (err error) {
	switch {
	case value.IsArray():
		for _, member := range value.Array() {
			err = cmp.Or(err, s.validate(name, member))
		}
	case value.IsObject():
		for key, member := range value.Map() {
			err = cmp.Or(err, s.validate(strings.TrimPrefix(name+"."+key, "."), member))
		}
	case s.fields[name] == "":
		err = fmt.Errorf("mapping set to strict, dynamic introduction of [%s] is not allowed", name)
	case s.fields[name] == "ip":
		_, err = netip.ParseAddr(value.Str)
	}
	return err
}

func (s *stream) find(index, id string) json.RawMessage {
	for _, doc := range s.docs {
		if doc.Index == index && doc.ID == id {
			return doc.Source
		}
	}
	return nil
}

// get takes only backing indices: OpenSearch does not resolve the name of a stream here.
func (m *memory) get(wanted []gjson.Result) (docs []object) {
	for _, w := range wanted {
		index, id := w.Get("_index").Str, w.Get("_id").Str
		doc := notFound(index)
		if s := m.backing(index); s != nil {
			source := s.find(index, id)
			doc = object{"found": source != nil, "_source": source}
		}
		doc["_index"], doc["_id"] = index, id
		docs = append(docs, doc)
	}
	return docs
}

// search sorts by time and id, and knows no query.
func (s *stream) search(after []gjson.Result) []document {
	compare := func(a, b document) int { return cmp.Or(cmp.Compare(a.millis, b.millis), cmp.Compare(a.ID, b.ID)) }
	hits := slices.SortedFunc(slices.Values(s.docs), compare)
	if len(after) < 2 {
		return hits
	}
	last := document{millis: after[0].Int(), ID: after[1].Str}
	return slices.DeleteFunc(hits, func(doc document) bool { return compare(doc, last) <= 0 })
}
