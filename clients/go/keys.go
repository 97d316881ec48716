package gamutdb

import (
	"encoding/hex"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
)

const (
	instantLayout = "2006-01-02T15:04:05.000000000Z"
	// negativeOffset is added to a negative integer, so that its digits sort in numeric order.
	negativeOffset uint64 = 1e19
	terminator            = "\x01"
)

var (
	escaper   = strings.NewReplacer("\x00", "\x02\x02", "\x01", "\x02\x03", "\x02", "\x02\x04")
	unescaper = strings.NewReplacer("\x02\x02", "\x00", "\x02\x03", "\x01", "\x02\x04", "\x02")
)

// Date is a calendar date in the years 1 to 9999. Keys and documents store it as 2027-03-01.
type Date struct {
	Year  int
	Month time.Month
	Day   int
}

// MarshalText implements encoding.TextMarshaler. It rejects a date that does not exist.
func (d Date) MarshalText() ([]byte, error) {
	text := fmt.Appendf(nil, "%04d-%02d-%02d", d.Year, d.Month, d.Day)
	if err := new(Date).UnmarshalText(text); err != nil {
		return nil, err
	}
	return text, nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Date) UnmarshalText(text []byte) error {
	parsed, err := time.Parse(time.DateOnly, string(text))
	if err != nil || parsed.Year() < 1 {
		return invalid(fmt.Sprintf("%q is not a date in the years 1 to 9999", text), err)
	}
	d.Year, d.Month, d.Day = parsed.Date()
	return nil
}

// Tuple is a key part that sorts by its first element, then by its second, and so on. A shorter
// tuple is a prefix of the tuples that start with its elements. Tuples cannot be nested.
type Tuple []any

// TypedKey returns the key with the given parts, encoded as by EncodeKey. sort is nil if the key
// has no sort key.
func TypedKey(partition, sort any) (key Key, err error) {
	if key.Partition, err = EncodeKey(partition); err == nil && sort != nil {
		key.Sort, err = EncodeKey(sort)
	}
	if err != nil {
		return Key{}, err
	}
	return key, nil
}

// EncodeKey returns a partition key, sort key, bound or prefix that sorts as its value does, and is
// the same in all clients. The value is a string or []byte, which is unchanged, an integer within
// the range of int64, a Date, a time.Time or Timestamp, a UUID as any [16]byte type, or a Tuple.
func EncodeKey(value any) (string, error) {
	tuple, isTuple := value.(Tuple)
	if !isTuple {
		return encodeElement(value)
	}
	if len(tuple) == 0 {
		return "", invalid("a tuple in a key must not be empty", nil)
	}
	var encoded strings.Builder
	for _, element := range tuple {
		text, err := encodeElement(element)
		if err != nil {
			return "", err
		}
		encoded.WriteString(escaper.Replace(text) + terminator)
	}
	return encoded.String(), nil
}

func encodeElement(value any) (string, error) {
	switch value := value.(type) {
	case Date:
		text, err := value.MarshalText()
		return string(text), err
	case Timestamp:
		return encodeElement(value.Time)
	case time.Time:
		if year := value.UTC().Year(); year < 1 || year > 9999 {
			return "", invalid(fmt.Sprintf("a time in a key must be in the years 1 to 9999, not %d", year), nil)
		}
		return value.UTC().Format(instantLayout), nil
	}
	switch v := reflect.ValueOf(value); {
	case v.Kind() == reflect.String:
		return v.String(), nil
	case isBytes(v):
		return string(v.Bytes()), nil
	case v.CanInt() && v.Int() < 0:
		return fmt.Sprintf("-%019d", negativeOffset+uint64(v.Int())), nil
	case v.CanInt():
		return fmt.Sprintf("%019d", v.Int()), nil
	case v.CanUint() && int64(v.Uint()) >= 0:
		return encodeElement(int64(v.Uint()))
	case isUUID(v):
		id := v.Convert(reflect.TypeFor[[16]byte]()).Interface().([16]byte)
		return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:]), nil
	}
	const expected = "use a string, []byte, integer within the range of int64, Date, time, UUID or a Tuple of these"
	return "", invalid(fmt.Sprintf("this value of type %T cannot be part of a key; %s", value, expected), nil)
}

func isBytes(v reflect.Value) bool {
	return v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8
}

func isUUID(v reflect.Value) bool {
	return v.Kind() == reflect.Array && v.CanConvert(reflect.TypeFor[[16]byte]())
}

// DecodeKey reverses EncodeKey. The target points to a variable of the encoded type, or is a Tuple
// of such pointers. Times are returned in UTC.
func DecodeKey(part string, target any) error {
	tuple, isTuple := target.(Tuple)
	if !isTuple {
		return decodeElement(part, target)
	}
	elements := strings.Split(part, terminator)
	if len(elements) != len(tuple)+1 || elements[len(tuple)] != "" {
		return fmt.Errorf("gamut: the key part %q is not a tuple of length %d", part, len(tuple))
	}
	for i, target := range tuple {
		text := unescaper.Replace(elements[i])
		if escaper.Replace(text) != elements[i] {
			return fmt.Errorf("gamut: the key part %q is not a valid tuple", part)
		}
		if err := decodeElement(text, target); err != nil {
			return err
		}
	}
	return nil
}

// decodeElement ignores parse errors, and instead checks that the result has the same encoding.
func decodeElement(text string, target any) error {
	pointer := reflect.ValueOf(target)
	if pointer.Kind() != reflect.Pointer || pointer.IsNil() {
		return fmt.Errorf("gamut: the target of DecodeKey must be a pointer or a Tuple of pointers, not %T", target)
	}
	v := reflect.New(pointer.Type().Elem()).Elem()
	switch decoded := v.Addr().Interface().(type) {
	case *Date:
		_ = decoded.UnmarshalText([]byte(text))
	case *time.Time:
		*decoded, _ = time.Parse(instantLayout, text)
	case *Timestamp:
		decoded.Time, _ = time.Parse(instantLayout, text)
	default:
		parseInto(v, text)
	}
	if encoded, err := encodeElement(v.Interface()); err != nil || encoded != text {
		return fmt.Errorf("gamut: the key part %q is not a value of type %s", text, v.Type())
	}
	pointer.Elem().Set(v)
	return nil
}

func parseInto(v reflect.Value, text string) {
	digits, isNegative := strings.CutPrefix(text, "-")
	number, _ := strconv.ParseUint(digits, 10, 64)
	if isNegative {
		number -= negativeOffset
	}
	switch {
	case v.Kind() == reflect.String:
		v.SetString(text)
	case isBytes(v):
		v.SetBytes([]byte(text))
	case v.CanInt():
		v.SetInt(int64(number))
	case v.CanUint():
		v.SetUint(number)
	case isUUID(v):
		id, _ := hex.DecodeString(strings.ReplaceAll(text, "-", ""))
		copy(v.Bytes(), id)
	}
}
