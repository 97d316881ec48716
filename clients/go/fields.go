package gamutdb

import "fmt"

// filterLengthMax is below the 32 KiB at which a node rejects a request line without identifying
// the parameter.
const filterLengthMax = 30 << 10

// FieldPath is the location of a field in a document. Create it with Field or Path.
type FieldPath struct {
	// json is a string for a dotted path, and otherwise a slice of segments.
	json any
}

// Field returns the path with the given names, separated by dots: "address.city". Where it meets an
// array, a comparison is satisfied by any element.
func Field(dotted string) FieldPath { return FieldPath{dotted} }

// Path returns the path of exactly one location: Path("lines", 0, "count"). A string is a name,
// which can contain dots, and an integer is an array index. A step whose path matches nothing fails
// with ErrCondition, except that Set, Add and Append create the last name in an existing object.
func Path(segments ...any) FieldPath { return FieldPath{append([]any{}, segments...)} }

// String returns a dotted path unchanged, and segments as a JSON array. It is the key of the field
// in Changed.Numbers.
func (p FieldPath) String() string {
	if dotted, isDotted := p.json.(string); isDotted {
		return dotted
	}
	encoded, _ := marshal(p.json) // A request with an invalid path reports the error.
	return string(encoded)
}

// Add returns a step that adds to the number at this path.
func (p FieldPath) Add(amount any) Step { return Step{map[string]any{"add": p.json, "amount": amount}} }

// Set returns a step that replaces the value at this path.
func (p FieldPath) Set(value any) Step { return Step{map[string]any{"set": p.json, "value": value}} }

// Append returns a step that appends to the array at this path.
func (p FieldPath) Append(value any) Step {
	return Step{map[string]any{"append": p.json, "value": value}}
}

// Remove returns a step that removes the field or array element at this path.
func (p FieldPath) Remove() Step { return Step{map[string]any{"remove": p.json}} }

// Comparison is a test of one field, for Where and IfFields. Its operand is encoded as in a
// document, must result in a string, number or boolean, and is compared only with fields of that
// type. A field that is null counts as missing, and equals nil.
//
// A time.Time is compared as a Timestamp, because only that form sorts chronologically. It also
// equals a field that was stored from the same time.Time.
type Comparison struct{ json map[string]any }

func (p FieldPath) compare(operator string, operand any) Comparison {
	operand, _ = sortable(operand)
	return Comparison{map[string]any{"field": p.json, operator: operand}}
}

// storedForms returns the values, and for each time.Time among them also its Timestamp.
func storedForms(values ...any) []any {
	forms := append([]any{}, values...)
	for _, value := range values {
		if timestamp, isTime := sortable(value); isTime {
			forms = append(forms, timestamp)
		}
	}
	return forms
}

// Eq is satisfied if the field equals the value.
func (p FieldPath) Eq(value any) Comparison {
	if _, isTime := sortable(value); isTime {
		return p.In(value)
	}
	return p.compare("eq", value)
}

// Ne is satisfied if the field exists and has another value.
func (p FieldPath) Ne(value any) Comparison {
	if _, isTime := sortable(value); isTime {
		return p.NotIn(value)
	}
	return p.compare("ne", value)
}

// Lt is satisfied if the field is less than the value.
func (p FieldPath) Lt(value any) Comparison { return p.compare("lt", value) }

// Lte is satisfied if the field is less than or equal to the value.
func (p FieldPath) Lte(value any) Comparison { return p.compare("lte", value) }

// Gt is satisfied if the field is greater than the value.
func (p FieldPath) Gt(value any) Comparison { return p.compare("gt", value) }

// Gte is satisfied if the field is greater than or equal to the value.
func (p FieldPath) Gte(value any) Comparison { return p.compare("gte", value) }

// In is satisfied if the field equals one of the values.
func (p FieldPath) In(values ...any) Comparison { return p.compare("in", storedForms(values...)) }

// NotIn is satisfied if the field exists and has none of the values.
func (p FieldPath) NotIn(values ...any) Comparison {
	return p.compare("notIn", storedForms(values...))
}

// Exists is satisfied if the field exists, or with false, if it is missing.
func (p FieldPath) Exists(exists bool) Comparison { return p.compare("exists", exists) }

// filter is a conjunction of comparisons in the form of the HTTP API. It is nil if there is no
// filter, and empty if the application has specified one without comparisons.
type filter []map[string]any

func (f filter) and(comparisons []Comparison) filter {
	all := append(filter{}, f...)
	for _, each := range comparisons {
		all = append(all, each.json)
	}
	return all
}

// encode returns nil if there is no filter.
func (f filter) encode() ([]byte, error) {
	if f == nil {
		return nil, nil
	}
	if len(f) == 0 {
		return nil, invalid("a filter must have at least one comparison", nil)
	}
	return marshal(f)
}

// parameter is encode for a filter that is sent in a URL.
func (f filter) parameter() (string, error) {
	encoded, err := f.encode()
	if length := len(escapeQuery(string(encoded))); length > filterLengthMax {
		return "", invalid(fmt.Sprintf("the filter has %d bytes in a URL; the limit is %d", length, filterLengthMax), nil)
	}
	return string(encoded), err
}

// IfFields applies a write only if the item is a document that satisfies all the comparisons. It
// requires a table with totally ordered writes, and does not apply to PutMany.
func IfFields(comparisons ...Comparison) WriteOption {
	return func(o *writeOptions) { o.fields = o.fields.and(comparisons) }
}

// ReturningOld makes a successful Put, Delete or Change of a table store in target the item as it
// was before the write, or nil if it did not exist.
func ReturningOld(target **Item) WriteOption { return returning("old", target) }

// ReturningNew makes a successful Put, Delete or Change of a table store in target the item as it
// is after the write, or nil if it was deleted.
func ReturningNew(target **Item) WriteOption { return returning("new", target) }

func returning(which string, target **Item) WriteOption {
	return func(o *writeOptions) {
		if o.returning != "" || target == nil {
			o.err = invalid("specify ReturningOld or ReturningNew once, with a target that is not nil", nil)
		}
		o.returning, o.returned = which, target
	}
}
