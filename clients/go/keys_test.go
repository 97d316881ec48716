package gamutdb

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"
)

type keyVector struct {
	Type, Encoded string
	Value         json.RawMessage
	Types         []string
	Tuple         bool
}

func keyVectors(t *testing.T) (vectors struct {
	Ordered   map[string][]keyVector
	Malformed []keyVector
}) {
	data, err := os.ReadFile("../../tests/ecosystem/key-encoding.json")
	if err != nil || json.Unmarshal(data, &vectors) != nil || len(vectors.Malformed) == 0 {
		t.Fatalf("cannot read the vectors: %v", err)
	}
	return vectors
}

func keyTarget(kind string) any {
	return map[string]any{
		"string": new(string), "integer": new(int64), "date": new(Date), "instant": new(time.Time), "uuid": new([16]byte),
	}[kind]
}

// parse returns the value of a vector, and a target to decode it into.
func (v keyVector) parse() (value, target any) {
	var text string
	var elements []keyVector
	if json.Unmarshal(v.Value, &elements) == nil {
		var values, targets Tuple
		for _, element := range elements {
			value, target = element.parse()
			values, targets = append(values, value), append(targets, target)
		}
		return values, targets
	}
	_ = json.Unmarshal(v.Value, &text)
	switch target = keyTarget(v.Type); v.Type {
	case "integer":
		value, _ = strconv.ParseInt(text, 10, 64)
	case "uuid":
		id, _ := hex.DecodeString(strings.ReplaceAll(text, "-", ""))
		value = [16]byte(id)
	default:
		parsed := keyTarget(v.Type)
		_ = json.Unmarshal(v.Value, parsed)
		value = dereference(parsed)
	}
	return value, target
}

func dereference(target any) any {
	targets, isTuple := target.(Tuple)
	if !isTuple {
		return reflect.ValueOf(target).Elem().Interface()
	}
	var values Tuple
	for _, each := range targets {
		values = append(values, dereference(each))
	}
	return values
}

func TestKeysHaveTheEncodingOfTheOtherClients(t *testing.T) {
	for _, vectors := range keyVectors(t).Ordered {
		for _, vector := range vectors {
			value, target := vector.parse()
			encoded, err := EncodeKey(value)
			if err != nil || encoded != vector.Encoded {
				t.Errorf("%s is encoded as %q: %v", vector.Value, encoded, err)
			}
			err = DecodeKey(vector.Encoded, target)
			if again, _ := EncodeKey(dereference(target)); err != nil || again != vector.Encoded {
				t.Errorf("%q is decoded as %v: %v", vector.Encoded, dereference(target), err)
			}
		}
	}
}

func TestAMalformedKeyPartIsNotDecoded(t *testing.T) {
	for _, vector := range keyVectors(t).Malformed {
		var targets Tuple
		for _, kind := range vector.Types {
			targets = append(targets, keyTarget(kind))
		}
		target := targets[0]
		if vector.Tuple {
			target = targets
		}
		if DecodeKey(vector.Encoded, target) == nil {
			t.Errorf("%q is accepted as %v", vector.Encoded, vector.Types)
		}
	}
	for _, target := range []any{new(int8), new(float64), new(any), 0, nil, (*int)(nil)} {
		if DecodeKey("0000000000000000300", target) == nil {
			t.Errorf("300 is accepted as %T", target)
		}
	}
}

func TestAValueWithoutAnEncodingIsNotAKey(t *testing.T) {
	tooLate := time.Date(10_000, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, value := range []any{nil, true, 1.5, uint64(1 << 63), Date{}, Date{2027, 2, 30}, tooLate, Tuple{}, Tuple{Tuple{1}}} {
		_, err := TypedKey(value, nil)
		expectRejection(t, err, "")
	}
}
