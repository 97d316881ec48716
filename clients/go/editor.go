package gamutdb

// The editor applies the steps of a change as a node does, so that a transaction can read and
// combine its own writes. It preserves the order of members and the digits of numbers.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"
)

const digitsMax = 38

// edit is one step of a change.
type edit struct {
	kind string
	// field is the path as JSON, for messages.
	field string
	// path has a string for each name, and an int for each index.
	path     []any
	isDotted bool
	operands map[string]json.RawMessage
}

// member is a member of an object, or an element of an array.
type member struct {
	name  string
	value json.RawMessage
}

// applyTo returns the document that results from the change. current is nil if there is no item.
func (c *encodedChange) applyTo(current *Sibling) (document json.RawMessage, _ *Error) {
	edits := make([]edit, len(c.Steps))
	for i, step := range c.Steps {
		if !edits[i].parse(step) {
			return nil, invalid(fmt.Sprintf("invalid step of a change: %s", step), nil)
		}
	}
	switch {
	case len(edits) == 0 && c.TTL == "":
		return nil, invalid("nothing to change: specify a step or a TTL", nil)
	case current != nil && !current.IsDocument:
		return nil, unmet("type", "the item is not a JSON document")
	case current != nil:
		document = bytes.Clone(bytes.TrimSpace(current.Data))
	case c.Initial != nil:
		document = c.Initial
	case len(edits) > 0 && len(edits[0].path) == 0:
		document = json.RawMessage("0")
	default:
		return nil, unmet("missing", "the item does not exist")
	}
	for _, each := range edits {
		var failure *Error
		if document, failure = each.apply(document, each.path); failure != nil {
			return nil, failure
		}
	}
	return document, nil
}

// parse reports whether the step is valid.
func (e *edit) parse(step json.RawMessage) bool {
	_ = json.Unmarshal(step, &e.operands) // The client has encoded it.
	for _, kind := range []string{"add", "set", "append", "remove"} {
		if e.operands[kind] != nil {
			e.kind, e.field = kind, string(e.operands[kind])
		}
	}
	for _, name := range []string{"amount", "atLeast", "atMost"} {
		if operand := e.operands[name]; operand != nil {
			if number, _ := parseExact(string(operand)); number == nil || e.kind != "add" {
				return false
			}
		}
	}
	var path any
	_ = Sibling{Data: e.operands[e.kind]}.Decode(&path)
	switch path := path.(type) {
	case string:
		if e.isDotted = true; path == "" { // The item itself is the number.
			return e.kind == "add"
		}
		for name := range strings.SplitSeq(path, ".") {
			e.path = append(e.path, name)
		}
		return !slices.Contains(e.path, "")
	case []any:
		for _, segment := range path {
			if _, isName := segment.(string); !isName {
				index, err := strconv.ParseUint(fmt.Sprint(segment), 10, 31)
				if segment = int(index); err != nil {
					return false
				}
			}
			e.path = append(e.path, segment)
		}
	}
	return len(e.path) > 0
}

// apply returns what the step makes of a value, given the rest of its path. A value that is missing
// or removed is nil.
func (e *edit) apply(value json.RawMessage, path []any) (json.RawMessage, *Error) {
	if len(path) == 0 {
		return e.replace(value)
	}
	if value == nil && e.isDotted {
		if e.kind == "remove" {
			return nil, nil
		}
		value = json.RawMessage("{}")
	}
	name, isName := path[0].(string)
	members, isContainer := membersOf(value, isName)
	at, isIndex := path[0].(int)
	if isName {
		at = len(members)
		for i, each := range members { // If a name occurs twice, its last value counts.
			if each.name == name {
				at = i
			}
		}
	}
	if !isContainer || (at >= len(members) && !e.isDotted && (isIndex || e.kind == "remove")) {
		return nil, unmet("type", "the path "+e.field+" matches nothing")
	}
	if at == len(members) {
		members = append(members, member{name: name})
	} else if isName && !e.isDotted && string(members[at].value) == "null" {
		members[at].value = nil
	}
	changed, failure := e.apply(members[at].value, path[1:])
	if members[at].value = changed; changed == nil {
		members = slices.DeleteFunc(members, func(m member) bool { return m.value == nil || (isName && m.name == name) })
	}
	return join(members, isName), failure
}

// replace returns what the step makes of the value at the end of its path.
func (e *edit) replace(value json.RawMessage) (json.RawMessage, *Error) {
	switch e.kind {
	case "set":
		return e.operands["value"], nil
	case "append":
		elements, isArray := membersOf(value, false)
		if !isArray && value != nil {
			return nil, unmet("type", e.field+" is not an array")
		}
		return join(append(elements, member{value: e.operands["value"]}), false), nil
	case "add":
		return e.add(value)
	}
	return nil, nil
}

func (e *edit) add(value json.RawMessage) (json.RawMessage, *Error) {
	if value == nil {
		value = json.RawMessage("0")
	}
	sum, scale := parseExact(string(value))
	if sum == nil {
		return nil, unmet("type", e.field+" is not a number of up to 38 digits")
	}
	amount, amountScale := parseExact(string(e.operands["amount"]))
	text := sum.Add(sum, amount).FloatString(max(0, scale, amountScale))
	least, _ := parseExact(string(e.operands["atLeast"]))
	most, _ := parseExact(string(e.operands["atMost"]))
	switch exact, _ := parseExact(text); {
	case exact == nil:
		return nil, unmet("size", e.field+" would have more than 38 digits")
	case least != nil && sum.Cmp(least) < 0:
		return nil, unmet("bound", fmt.Sprintf("%s would be %s, less than %s", e.field, text, e.operands["atLeast"]))
	case most != nil && sum.Cmp(most) > 0:
		return nil, unmet("bound", fmt.Sprintf("%s would be %s, more than %s", e.field, text, e.operands["atMost"]))
	}
	return json.RawMessage(text), nil
}

// parseExact returns a JSON number and its count of fractional digits, which an exponent can make
// negative. It returns nil unless the value is a number of up to 38 digits.
func parseExact(value string) (*big.Rat, int) {
	mantissa, exponent, _ := strings.Cut(strings.ToLower(value), "e")
	whole, fraction, _ := strings.Cut(mantissa, ".")
	power, _ := strconv.Atoi(exponent)
	scale, precision := len(fraction)-power, max(1, len(strings.TrimLeft(whole+fraction, "-0")))
	if len(value) > 100 || len(exponent) > 4 || scale > digitsMax || precision+max(0, -scale) > digitsMax {
		return nil, 0
	}
	number, _ := new(big.Rat).SetString(value)
	return number, scale
}

// membersOf returns false unless the value is an object, or an array if isObject is false.
func membersOf(value json.RawMessage, isObject bool) (members []member, _ bool) {
	decoder := json.NewDecoder(bytes.NewReader(value))
	if start, _ := decoder.Token(); start != json.Delim(brackets(isObject)[0]) {
		return nil, false
	}
	for decoder.More() {
		var each member
		if isObject {
			name, _ := decoder.Token()
			each.name, _ = name.(string)
		}
		if decoder.Decode(&each.value) != nil {
			return nil, false
		}
		members = append(members, each)
	}
	return members, true
}

func join(members []member, isObject bool) json.RawMessage {
	joined := []byte{brackets(isObject)[0]}
	for i, each := range members {
		if i > 0 {
			joined = append(joined, ',')
		}
		if isObject {
			name, _ := marshal(each.name) // A decoded string is valid.
			joined = append(append(joined, name...), ':')
		}
		joined = append(joined, each.value...)
	}
	return append(joined, brackets(isObject)[1])
}

func brackets(isObject bool) string {
	if isObject {
		return "{}"
	}
	return "[]"
}
