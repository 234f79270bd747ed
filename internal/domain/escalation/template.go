package escalation

import (
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/expr-lang/expr/vm"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/platform/display"
)

// Bounds on the texts that rules make of facts: on one value in bytes, on all in characters.
const (
	maxValue = 200
	maxText  = 500
)

// template is a text with facts in braces. What an attacker wrote is set off, and never read again.
type template struct {
	text  []string // before, between and behind the values
	value []*vm.Program
}

func compileTemplates(field string, texts []string, note func(string, *wrong)) []template {
	templates := make([]template, len(texts))
	for i, text := range texts {
		templates[i] = compileTemplate(text, func(err *wrong) { note(fmt.Sprintf("%s[%d]", field, i), err) })
	}
	return templates
}

func compileTemplate(text string, note func(*wrong)) template {
	var t template
	rest := text
	for {
		before, behind, open := strings.Cut(rest, "{")
		t.text = append(t.text, before)
		if !open {
			return t
		}
		begin := utf8.RuneCountInString(text[:len(text)-len(behind)])
		inner, next, closed := strings.Cut(behind, "}")
		if !closed {
			note(&wrong{begin - 1, "this brace is not closed"})
			return t
		}
		program, err := compileExpression(inner)
		if err != nil {
			err.at += begin
			note(err)
		}
		t.value = append(t.value, program)
		rest = next
	}
}

func (t template) fill(e *evaluator) string {
	var out strings.Builder
	for i, text := range t.text {
		out.WriteString(text)
		if i < len(t.value) {
			value, err := e.run(t.value[i])
			if err != nil {
				value = "?"
			}
			out.WriteString(shownValue(value))
		}
	}
	return display.Shorten(out.String(), maxText)
}

func shownValue(value any) string {
	switch v := value.(type) {
	case string:
		if v == "" {
			return "(not known)"
		}
		return display.Word(v, maxValue)
	case baseline.Sentence:
		return string(v)
	case []string:
		return display.Shorten(display.Words(v, maxValue), 2*maxValue)
	case bool, int, float64:
		return fmt.Sprint(v)
	case time.Duration:
		return v.Round(time.Second).String()
	}
	return display.Word(fmt.Sprint(value), maxValue) // a group of facts, or a list that the rule has made, holds texts too
}
