package gamutdb

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/base64"
	"encoding/json"
	"reflect"
	"slices"
	"time"
	"unicode/utf8"
)

// Key is a partition key with an optional sort key. Both can contain arbitrary bytes.
type Key struct {
	Partition, Sort string
}

// K returns a key without a sort key.
func K(partition string) Key { return Key{Partition: partition} }

// Sibling is one value of an item.
type Sibling struct {
	// Data is the JSON text of a document, or the bytes of any other value.
	Data       []byte
	IsDocument bool
	Version    string
	// Expires is zero if the value never expires.
	Expires time.Time
}

// Decode unmarshals the value as JSON. Numbers in an interface value become json.Number, so that
// they keep all their digits.
func (s Sibling) Decode(target any) error {
	if !json.Valid(s.Data) {
		return json.Unmarshal(s.Data, target)
	}
	decoder := json.NewDecoder(bytes.NewReader(s.Data))
	decoder.UseNumber()
	return decoder.Decode(target)
}

// Item is an item with its values. Only leaderless and multi-leader tables have several.
type Item struct {
	Key      Key
	Siblings []Sibling
	// Context identifies the siblings. See WithContext.
	Context string
}

// Value returns the only value, or ErrSiblings if there are several.
func (i *Item) Value() (Sibling, error) {
	if len(i.Siblings) != 1 {
		return Sibling{}, ErrSiblings
	}
	return i.Siblings[0], nil
}

// Decode unmarshals the only value as JSON, or returns ErrSiblings if there are several.
func (i *Item) Decode(target any) error {
	value, err := i.Value()
	if err != nil {
		return err
	}
	return value.Decode(target)
}

// Timestamp is a time that is stored in UTC with nine fractional digits, so that an index sorts it
// chronologically. A time.Time encodes itself with its zone and a varying number of digits.
type Timestamp struct{ time.Time }

// MarshalJSON implements json.Marshaler.
func (t Timestamp) MarshalJSON() ([]byte, error) {
	if _, err := t.UTC().MarshalJSON(); err != nil { // The year is out of range.
		return nil, err
	}
	return t.UTC().AppendFormat(nil, `"`+instantLayout+`"`), nil
}

// sortable returns a time.Time, or a pointer to one, as a Timestamp, and any other value unchanged.
func sortable(value any) (_ any, isTime bool) {
	if pointer, isPointer := value.(*time.Time); isPointer && pointer != nil {
		value = *pointer
	}
	if instant, isTime := value.(time.Time); isTime {
		return Timestamp{instant}, true
	}
	return value, false
}

// Step is an atomic update to a field of a document. Numbers can have any type that encoding/json
// writes as a number, such as int64 or json.Number.
type Step struct{ fields map[string]any }

// Add returns a step that adds to a number.
func Add(field string, amount any) Step { return Field(field).Add(amount) }

// Set returns a step that replaces a field.
func Set(field string, value any) Step { return Field(field).Set(value) }

// Append returns a step that appends to an array.
func Append(field string, value any) Step { return Field(field).Append(value) }

// Remove returns a step that removes a field.
func Remove(field string) Step { return Field(field).Remove() }

// AtLeast makes an Add step reject the write if its result would be below the bound.
func (s Step) AtLeast(bound any) Step { return s.with("atLeast", bound) }

// AtMost makes an Add step reject the write if its result would be above the bound.
func (s Step) AtMost(bound any) Step { return s.with("atMost", bound) }

func (s Step) with(name string, value any) Step {
	fields := map[string]any{name: value}
	for each, old := range s.fields {
		if each != name {
			fields[each] = old
		}
	}
	return Step{fields}
}

// MarshalJSON implements json.Marshaler.
func (s Step) MarshalJSON() ([]byte, error) { return marshal(s.fields) }

// WriteOption modifies a write.
type WriteOption func(*writeOptions)

type condition struct {
	IfAbsent  bool    `json:"ifAbsent,omitempty"`
	IfPresent bool    `json:"ifPresent,omitempty"`
	IfVersion *string `json:"ifVersion,omitempty"`
}

type writeOptions struct {
	condition
	TTL      string `json:"ttl,omitempty"`
	Context  string `json:"context,omitempty"`
	FencedBy string `json:"fencedBy,omitempty"`
	initial  any
	fields   filter
	// returning is "old" or "new" if the write stores an item in returned.
	returning string
	returned  **Item
	err       error
}

// IfAbsent applies a write only if the item does not exist.
func IfAbsent() WriteOption { return func(o *writeOptions) { o.IfAbsent = true } }

// IfPresent applies a write only if the item exists.
func IfPresent() WriteOption { return func(o *writeOptions) { o.IfPresent = true } }

// IfVersion applies a write only if the item has this version.
func IfVersion(version string) WriteOption { return func(o *writeOptions) { o.IfVersion = &version } }

// WithTTL makes the item expire after the given time.
func WithTTL(ttl time.Duration) WriteOption {
	return func(o *writeOptions) { o.TTL = millis(ttl) + "ms" }
}

// WithoutTTL keeps the item indefinitely, even if its table has a TTL.
func WithoutTTL() WriteOption { return func(o *writeOptions) { o.TTL = "never" } }

// WithContext replaces exactly the siblings of the read that returned this Item.Context.
func WithContext(context string) WriteOption { return func(o *writeOptions) { o.Context = context } }

// WithInitial gives Change a document to start from if the item does not exist.
func WithInitial(document any) WriteOption { return func(o *writeOptions) { o.initial = document } }

func applyOptions(options []WriteOption) (o writeOptions) {
	for _, option := range options {
		option(&o)
	}
	return o
}

type keyJSON struct {
	Key        string `json:"key,omitempty"`
	KeyBase64  []byte `json:"keyBase64,omitempty"`
	Sort       string `json:"sort,omitempty"`
	SortBase64 []byte `json:"sortBase64,omitempty"`
}

func (k Key) json() keyJSON {
	return keyJSON{KeyBase64: []byte(k.Partition), SortBase64: []byte(k.Sort)}
}

func (k keyJSON) key() Key { return Key{k.Key + string(k.KeyBase64), k.Sort + string(k.SortBase64)} }

type valueJSON struct {
	Document json.RawMessage `json:"document,omitempty"`
	Text     string          `json:"text,omitempty"`
	Base64   []byte          `json:"base64,omitzero"`
}

// encodeValue keeps a []byte unchanged, and encodes any other value as JSON.
func encodeValue(value any) (valueJSON, error) {
	if data, ok := value.([]byte); ok {
		return valueJSON{Base64: append([]byte{}, data...)}, nil
	}
	document, err := marshal(value)
	return valueJSON{Document: document}, err
}

func (v valueJSON) sibling() Sibling {
	return Sibling{Data: slices.Concat([]byte(v.Document), []byte(v.Text), v.Base64), IsDocument: v.Document != nil}
}

type itemJSON struct {
	keyJSON
	valueJSON
	Version  string
	Expires  time.Time
	Siblings []itemJSON
	Context  string
}

func (j *itemJSON) item(key Key) *Item {
	if j == nil {
		return nil
	}
	values := j.Siblings
	if values == nil {
		values = []itemJSON{*j}
	}
	item := &Item{Key: key, Context: j.Context}
	for _, each := range values {
		sibling := each.sibling()
		sibling.Version, sibling.Expires = each.Version, each.Expires
		item.Siblings = append(item.Siblings, sibling)
	}
	return item
}

// encodedChange is a change in the form of the HTTP API. It shares no memory with the application.
type encodedChange struct {
	Steps   []json.RawMessage `json:"steps"`
	Initial json.RawMessage   `json:"initial,omitempty"`
	TTL     string            `json:"ttl,omitempty"`
}

// encodeChange moves the TTL from the options to the change.
func encodeChange(steps []Step, o *writeOptions) (_ *encodedChange, err error) {
	change := &encodedChange{Steps: []json.RawMessage{}, TTL: o.TTL}
	o.TTL = ""
	if o.initial != nil {
		change.Initial, err = marshal(o.initial)
	}
	for _, step := range steps {
		encoded, stepErr := marshal(step.fields)
		change.Steps, err = append(change.Steps, encoded), cmp.Or(err, stepErr)
	}
	return change, err
}

func marshal(value any) ([]byte, error) {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		return nil, invalid("not sent: "+err.Error(), err)
	}
	encoded := bytes.TrimSuffix(out.Bytes(), []byte("\n"))
	// The encoder replaces invalid UTF-8 with U+FFFD, which a valid value can also contain.
	isSuspect := bytes.Contains(encoded, []byte(`\ufffd`)) || bytes.Contains(encoded, []byte("\ufffd"))
	if isSuspect && contains(reflect.ValueOf(value), isInvalidString) {
		return nil, invalid("not sent: a string is not valid UTF-8; use []byte for binary data", nil)
	}
	hasEmptyObject := bytes.Contains(encoded, []byte("{}"))
	if hasEmptyObject && contains(reflect.ValueOf(value), needsPointer) {
		return nil, invalid("not sent: a value whose pointer has the marshal method, such as a big.Int, would be stored as {}; use a pointer", nil)
	}
	if hasEmptyObject && contains(reflect.ValueOf([]any{value}), isOpaque) {
		return nil, invalid("not sent: a value without exported fields, such as an error, would be stored as {}; convert it first", nil)
	}
	return encoded, nil
}

func isInvalidString(v reflect.Value) bool {
	return v.Kind() == reflect.String && !utf8.ValidString(v.String())
}

// isOpaque reports whether v is an interface value with a struct whose fields are all unexported.
func isOpaque(v reflect.Value) bool {
	return v.Kind() == reflect.Interface && losesAllFields(reflect.Indirect(v.Elem()))
}

// needsPointer reports whether v loses its content because encoding/json cannot take its address.
func needsPointer(v reflect.Value) bool {
	return losesAllFields(v) && !v.IsZero() && encodesItself(reflect.New(v.Type()))
}

func losesAllFields(v reflect.Value) bool {
	return v.Kind() == reflect.Struct && v.NumField() > 0 && !encodesItself(v) &&
		!slices.ContainsFunc(reflect.VisibleFields(v.Type()), reflect.StructField.IsExported)
}

// contains reports whether a value that encoding/json takes from v matches.
func contains(v reflect.Value, matches func(reflect.Value) bool) bool {
	if !v.IsValid() || encodesItself(v) {
		return false
	}
	if matches(v) {
		return true
	}
	isFound := false
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return contains(v.Elem(), matches)
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && !isFound; i++ {
			isFound = contains(v.Index(i), matches)
		}
	case reflect.Map:
		for entry := v.MapRange(); !isFound && entry.Next(); {
			isFound = contains(entry.Key(), matches) || contains(entry.Value(), matches)
		}
	case reflect.Struct:
		for i := 0; i < v.NumField() && !isFound; i++ {
			field := v.Type().Field(i)
			isEncoded := (field.IsExported() || field.Anonymous) && field.Tag.Get("json") != "-"
			isFound = isEncoded && contains(v.Field(i), matches)
		}
	}
	return isFound
}

func encodesItself(v reflect.Value) bool {
	t := v.Type()
	if v.CanAddr() && v.Kind() != reflect.Pointer {
		t = reflect.PointerTo(t)
	}
	return t.Implements(reflect.TypeFor[json.Marshaler]()) || t.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

func base64URL(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }
