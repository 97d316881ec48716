package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"time"

	"gamutdb"
)

func manageCatalog(c call) (any, error) {
	index := gamutdb.Index{Name: c.Index, Fields: c.Fields, Scope: choose("", "local")}
	if c.Op == "create_global_index" {
		index.Scope = "global"
	} else if c.Op == "create_synchronous_index" {
		index.Scope, index.Unique, index.Synchronous = choose("", "global"), c.Unique, !c.Unique || choose(false, true)
	}
	switch {
	case c.Op == "list_tables":
		all, err := c.client().Tables(ctx)
		tables := []any{}
		for _, each := range all {
			if each.Options["name"] = each.Name; strings.HasPrefix(each.Name, c.Prefix) {
				tables = append(tables, each.Options)
			}
		}
		return tables, err
	case c.Op == "list_indexes":
		all, err := c.table().Indexes(ctx)
		return convert(all, func(i gamutdb.Index) object {
			return object{"name": i.Name, "fields": i.Fields, "scope": i.Scope, "synchronous": i.Synchronous, "unique": i.Unique}
		}), err
	case c.Op == "alter_table":
		return nil, c.client().AlterTable(ctx, c.Table, c.Options)
	case c.Op == "drop_table" && c.MissingOK:
		return nil, c.client().DropTableIfExists(ctx, c.Table)
	case c.Op == "drop_table":
		return nil, c.client().DropTable(ctx, c.Table)
	case c.Op == "drop_index" && c.MissingOK:
		return nil, c.table().DropIndexIfExists(ctx, c.Index)
	case c.Op == "drop_index":
		return nil, c.table().DropIndex(ctx, c.Index)
	case c.Wait != nil && !*c.Wait:
		return nil, c.table().StartIndex(ctx, index)
	case c.ExistOK:
		return nil, c.table().CreateIndexIfAbsent(ctx, index)
	}
	return nil, c.table().CreateIndex(ctx, index)
}

func awaitIndex(c call) error {
	var last gamutdb.Index
	err := c.table().WaitForIndex(ctx, c.Index, func(index gamutdb.Index) { last = index })
	require(err != nil || (last.State == "ready" && last.Indexed == 0 && last.Percent == 0), last)
	return err
}

func duplicateOf(duplicate gamutdb.Duplicate) any {
	require(!duplicate.MoreKeys && !duplicate.Oversized, duplicate)
	text := func(value any) string { return string(must(json.Marshal(value))) }
	return object{"values": convert(duplicate.Values, text), "keys": convert(duplicate.Keys, keyOf)}
}

func consume(c call) (any, error) {
	consumer := c.client().Consumer(c.Name, gamutdb.ConsumerOptions{Start: c.position(), Lease: choose(0, time.Minute)})
	if c.Op == "consumer_restart" {
		return nil, consumer.Restart(ctx, c.table(), c.position())
	}
	running, stop := context.WithTimeout(ctx, time.Minute)
	defer stop()
	var mutex sync.Mutex
	events := []any{}
	err := consumer.Run(running, c.table(), func(_ context.Context, change gamutdb.ChangeEvent, lock *gamutdb.Lock) error {
		mutex.Lock()
		defer mutex.Unlock()
		require(lock.Token() > 0, lock.Token())
		if events = append(events, eventOf(change)); len(events) == c.Count {
			stop()
		}
		return nil
	})
	return events, err
}

func readNumbers(c call) (any, error) {
	documents, expected := gamutdb.Typed[object](c.table()), reflect.TypeFor[json.Number]()
	if !c.IsExact {
		documents, expected = documents.WithFloats(), reflect.TypeFor[float64]()
	}
	document, err := documents.Get(ctx, toKey(c.Key))
	for _, number := range document.Value {
		require(reflect.TypeOf(number) == expected, number)
	}
	return string(must(json.Marshal(document.Value))), err
}

// uuid stands for the type of a UUID package.
type uuid [16]byte

func (u uuid) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%x-%x-%x-%x-%x", u[:4], u[4:6], u[6:8], u[8:10], u[10:]), nil
}

func (u *uuid) UnmarshalText(text []byte) error {
	_, err := hex.Decode(u[:], []byte(strings.ReplaceAll(string(text), "-", "")))
	return err
}

type record struct {
	Name  string            `json:"name"`
	Count int64             `json:"count"`
	Day   gamutdb.Date      `json:"day"`
	At    gamutdb.Timestamp `json:"at"`
	ID    uuid              `json:"id"`
}

type typed struct {
	Type  string
	Value json.RawMessage
}

// typedCall has the parameters of the operations whose keys are typed.
type typedCall struct {
	Op, Table, Index, Session string
	Key                       [2]typed
	Record                    map[string]typed
	Within, Start, End        typed
	SortType                  any    `json:"sort_type"`
	SortPrefix                *typed `json:"sort_prefix"`
	SortStart                 *typed `json:"sort_start"`
	SortEnd                   *typed `json:"sort_end"`
	Where                     []struct {
		Field string
		Value typed
	}
}

func (t typed) native() any {
	if t.Type == "tuple" {
		return gamutdb.Tuple(convert(parse[[]typed](t.Value), typed.native))
	}
	switch text := parse[string](t.Value); t.Type {
	case "integer":
		return parse[int64]([]byte(text))
	case "date":
		var date gamutdb.Date
		require(date.UnmarshalText([]byte(text)) == nil && string(must(date.MarshalText())) == text, text)
		return date
	case "instant":
		return gamutdb.Timestamp{Time: parse[time.Time](t.Value)}
	case "uuid":
		return parse[uuid](t.Value)
	default:
		return text
	}
}

func (t *typed) encoded() string {
	if t == nil {
		return ""
	}
	return must(gamutdb.EncodeKey(t.native()))
}

// targetOf returns what DecodeKey needs to decode a type.
func targetOf(kind any) any {
	if elements, isTuple := kind.([]any); isTuple {
		return gamutdb.Tuple(convert(elements, targetOf))
	}
	return object{
		"string": new(string), "integer": new(int64), "date": new(gamutdb.Date), "uuid": new(uuid),
		"instant": choose[any](new(time.Time), new(gamutdb.Timestamp)),
	}[kind.(string)]
}

// typedOf reverses typed.native for a pointer, or a tuple of pointers.
func typedOf(target any) any {
	tagged := func(kind string, value any) any { return object{"type": kind, "value": value} }
	switch value := target.(type) {
	case gamutdb.Tuple:
		return tagged("tuple", convert(value, typedOf))
	case *int64:
		return tagged("integer", strconv.FormatInt(*value, 10))
	case *gamutdb.Date:
		return tagged("date", fmt.Sprintf("%04d-%02d-%02d", value.Year, value.Month, value.Day))
	case *time.Time, *gamutdb.Timestamp:
		return tagged("instant", value)
	case *uuid:
		return tagged("uuid", value)
	}
	return tagged("string", target)
}

func recordOf(document gamutdb.Document[record]) any {
	require(document.Version != "" && document.Expires.IsZero(), document)
	r := document.Value
	return object{
		"name": typedOf(&r.Name), "count": typedOf(&r.Count), "day": typedOf(&r.Day), "at": typedOf(&r.At), "id": typedOf(&r.ID),
	}
}

func executeTyped(c typedCall) (any, error) {
	table := sessions[c.Session].Table(c.Table)
	records := gamutdb.Typed[record](table)
	switch c.Op {
	case "typed_scan":
		return typedScan(c, table)
	case "typed_query":
		values := gamutdb.IndexRange{Start: []any{c.Start.native()}, End: []any{c.End.native()}}
		return collect(records.DecodeAll(table.Query(ctx, c.Index, values)), recordOf, 0)
	}
	key := must(gamutdb.TypedKey(c.Key[0].native(), c.Key[1].native()))
	if c.Op == "typed_put" {
		_, err := records.Put(ctx, key, record{
			c.Record["name"].native().(string), c.Record["count"].native().(int64), c.Record["day"].native().(gamutdb.Date),
			c.Record["at"].native().(gamutdb.Timestamp), c.Record["id"].native().(uuid),
		})
		return nil, err
	}
	document, err := records.Get(ctx, key)
	item, _ := table.Get(ctx, key)
	decoded, decodeErr := records.Decode(item)
	require(decoded == document && errors.Is(decodeErr, gamutdb.ErrNotFound) == (err != nil), decodeErr)
	if err != nil {
		return nil, err
	}
	require(document.Key == key, document)
	return recordOf(document), nil
}

func typedScan(c typedCall, table *gamutdb.Table) (any, error) {
	keys := gamutdb.Within(c.Within.encoded(), c.SortPrefix.encoded()).SortStart(c.SortStart.encoded())
	if c.SortEnd != nil {
		keys = keys.SortEnd(c.SortEnd.encoded())
	}
	items := table.Scan(ctx, keys)
	if c.Where != nil { // The scenarios have only this operator.
		items = table.Where(gamutdb.Field(c.Where[0].Field).Gte(c.Where[0].Value.native())).Scan(ctx, keys)
	}
	return collect(items, func(item *gamutdb.Item) any {
		target := targetOf(c.SortType)
		require(gamutdb.DecodeKey(item.Key.Sort, target) == nil, item.Key)
		return typedOf(target)
	}, 0)
}
