package main

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"gamutdb"
)

type (
	object = map[string]any
	// label and code stand for an application's enumerations, whose printed form differs.
	label string
	code  int64
)

func (label) String() string { return "masked" }
func (code) String() string  { return "masked" }

var random *rand.Rand

func choose[T any](choices ...T) T { return choices[random.IntN(len(choices))] }

func must[T any](result T, err error) T {
	require(err == nil, err)
	return result
}

func require(condition bool, detail any) {
	if !condition {
		panic(fmt.Sprint("unexpected result: ", detail))
	}
}

func convert[A, B any](all []A, each func(A) B) []B {
	converted := make([]B, len(all))
	for i, element := range all {
		converted[i] = each(element)
	}
	return converted
}

func unhex(text string) string { return string(must(hex.DecodeString(text))) }

func toKey(pair [2]string) gamutdb.Key {
	if pair[1] == "" {
		return gamutdb.K(unhex(pair[0]))
	}
	return gamutdb.Key{Partition: unhex(pair[0]), Sort: unhex(pair[1])}
}

// toDocument returns JSON text as one of the types that Go applications pass.
func toDocument(text string) any {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	var decoded any
	require(decoder.Decode(&decoded) == nil, text)
	decoded = native(decoded)
	return choose[any](decoded, decoded, json.RawMessage(text))
}

func native(value any) any {
	switch value := value.(type) {
	case string:
		if instant, err := time.Parse("2006-01-02T15:04:05.000000000Z", value); err == nil {
			timestamp := gamutdb.Timestamp{Time: instant.In(time.FixedZone("", 3600))}
			return choose[any](value, timestamp, json.RawMessage(must(timestamp.MarshalJSON())))
		}
		return choose[any](value, label(value), &value)
	case []any:
		return convert(value, native)
	case object:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			value[name] = native(value[name])
		}
	case json.Number:
		if small, err := value.Int64(); err == nil {
			return choose[any](value, small, code(small))
		}
		if large, ok := new(big.Int).SetString(value.String(), 10); ok {
			return choose[any](value, large)
		}
		if fraction, err := strconv.ParseFloat(value.String(), 64); err == nil && len(value) < 7 {
			return choose[any](value, fraction, float32(fraction))
		}
	}
	return value
}

func toValue(tagged map[string]string) any {
	if text, ok := tagged["json"]; ok {
		return toDocument(text)
	}
	return append(choose(nil, []byte{}), unhex(tagged["bytes"])...)
}

func keyOf(key gamutdb.Key) []string {
	return []string{hex.EncodeToString([]byte(key.Partition)), hex.EncodeToString([]byte(key.Sort))}
}

func valueOf(sibling gamutdb.Sibling) any {
	if !sibling.IsDocument {
		return object{"bytes": hex.EncodeToString(sibling.Data)}
	}
	var decoded any
	require(sibling.Decode(&decoded) == nil, sibling)
	return object{"json": string(choose(sibling.Data, must(json.Marshal(decoded))))}
}

func onlyValueOf(item *gamutdb.Item) any {
	if item == nil {
		return nil
	}
	return valueOf(must(item.Value()))
}

func itemOf(item *gamutdb.Item) any {
	if item == nil {
		return nil
	}
	var whole, first any
	err := item.Decode(&whole)
	require(errors.Is(err, gamutdb.ErrSiblings) == (len(item.Siblings) > 1), err)
	require(err != nil || item.Siblings[0].Decode(&first) == nil && reflect.DeepEqual(whole, first), whole)
	siblings := convert(item.Siblings, func(each gamutdb.Sibling) object {
		sibling := object{"value": valueOf(each), "version": each.Version, "expires": nil}
		if !each.Expires.IsZero() {
			sibling["expires"] = each.Expires.UnixMilli()
		}
		return sibling
	})
	return object{"key": keyOf(item.Key), "siblings": siblings, "context": item.Context}
}

func eventOf(event gamutdb.ChangeEvent) any {
	var before any = "omitted"
	if !event.BeforeOmitted {
		before = onlyValueOf(event.Before)
	}
	return object{
		"key": keyOf(event.Key), "before": before, "after": onlyValueOf(event.After),
		"version": event.Version, "time": event.Time.UnixMilli(), "position": event.Position,
	}
}

func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}

func response(result any, err error) object {
	var failure *gamutdb.Error
	switch {
	case err == nil || errors.Is(err, gamutdb.ErrNotFound):
		return object{"ok": result}
	case errors.Is(err, errors.ErrUnsupported):
		return object{"unsupported": true}
	case errors.Is(err, errAborted):
		return object{"error": "aborted"}
	case !errors.As(err, &failure) || errors.Is(err, gamutdb.ErrUnknownOutcome):
		return object{"failure": err.Error()}
	}
	for name, sentinel := range map[string]error{
		"condition_not_met": gamutdb.ErrCondition, "fenced": gamutdb.ErrFenced, "lock_held": gamutdb.ErrLockHeld,
		"changes_gone": gamutdb.ErrChangesGone, "unavailable": gamutdb.ErrUnavailable, "duplicate_value": gamutdb.ErrDuplicateValue,
	} {
		require(errors.Is(err, sentinel) == (failure.Code == name), err)
	}
	message := failure.Error()
	require(failure.Is(gamutdb.ErrRejected) && failure.Outcome == "refused", err)
	require(strings.Contains(message, failure.Reason) && strings.Contains(message, failure.Advice), err)
	require(failure.Code != "unavailable" || failure.Unwrap() != nil, err)
	require(failure.Item == nil || failure.Table != "", err)
	require(failure.ResumeToken == "", err)
	var duplicate *gamutdb.DuplicateValueError
	require(failure.As(&duplicate) == (failure.Code == "duplicate_value"), err)
	if errors.As(err, &duplicate) {
		require(duplicate.Table != "" && duplicate.Error() == message && duplicate.Unwrap() == failure, err)
		if duplicate.Key == (gamutdb.Key{}) {
			return object{"error": "index_conflicts"}
		}
		return object{"error": failure.Code, "index": duplicate.Index, "existing_key": keyOf(duplicate.ExistingKey)}
	}
	return object{
		"error": failure.Code, "message": message,
		"current_version": orNull(failure.CurrentVersion), "position": failure.Position,
		"cause": failure.Cause, "table": failure.Table, "key": keyOf(failure.Key),
	}
}
