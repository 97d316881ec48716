// Command driver is the conformance driver for the Go client. See ../../driver.py for the protocol.
package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"iter"
	"log"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"gamutdb"
)

type request struct {
	ID                                         int
	Op, Table, IfVersion, Prefix, Index, Order string
	Start, Name, Method, Plain                 string
	Key                                        [2]string
	Keys                                       [][2]string
	Value                                      json.RawMessage
	Bytes                                      []byte
	Session                                    *string
	IfAbsent, ReadsOrder                       bool
	Equal                                      any
	Ops                                        [][3]any
	Count                                      int
	Until                                      json.Number
	TTLMs, LeaseMs, WaitMs                     int64
	Fence, Token                               int64

	db    *gamutdb.Client
	table *gamutdb.Table
	key   gamutdb.Key
}

type object = map[string]any

var (
	ctx      = context.Background()
	takeOne  = []gamutdb.Step{gamutdb.Add("count", -1).AtLeast(0)}
	locks    sync.Map
	settings struct {
		Addresses   []string
		Credentials string
		TimeoutMs   int64
	}
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func millis(count int64) time.Duration { return time.Duration(count) * time.Millisecond }

func main() {
	must(0, json.Unmarshal([]byte(os.Args[1]), &settings))
	client := must(gamutdb.Connect(gamutdb.Config{
		Addresses: settings.Addresses, Credentials: settings.Credentials, Timeout: millis(settings.TimeoutMs),
	}))
	output := log.New(os.Stdout, "", 0)
	for input := json.NewDecoder(os.Stdin); input.More(); {
		r := &request{db: client}
		must(0, input.Decode(r))
		go func() { output.Println(string(must(json.Marshal(r.serve())))) }()
	}
}

func (r *request) serve() object {
	if r.Session != nil {
		r.db = r.db.Session(*r.Session)
	}
	r.table, r.key = r.db.Table(r.Table), toKey(r.Key)
	result, err := operations[r.Op](r)
	response := object{"id": r.ID, "session": r.db.SessionToken(), "outcome": "ok", "result": result}
	if err != nil {
		response["outcome"], response["code"], response["message"] = "unknown", code(err), err.Error()
	}
	if errors.Is(err, gamutdb.ErrRejected) || errors.Is(err, gamutdb.ErrSiblings) {
		response["outcome"] = "rejected"
	}
	return response
}

func code(err error) string {
	var failure *gamutdb.Error
	switch {
	case err == nil:
		return "ok"
	case errors.As(err, &failure):
		return failure.Code
	case errors.Is(err, gamutdb.ErrSiblings):
		return "siblings"
	}
	return "other"
}

func toKey(pair [2]string) gamutdb.Key {
	return gamutdb.Key{Partition: string(must(hex.DecodeString(pair[0]))), Sort: string(must(hex.DecodeString(pair[1])))}
}

func fromKey(key gamutdb.Key) [2]string {
	return [2]string{hex.EncodeToString([]byte(key.Partition)), hex.EncodeToString([]byte(key.Sort))}
}

func keysOf(items iter.Seq2[*gamutdb.Item, error]) (any, error) {
	keys := [][2]string{}
	for item, err := range items {
		if err != nil {
			return nil, err
		}
		keys = append(keys, fromKey(item.Key))
	}
	return keys, nil
}

func lock(token int64) *gamutdb.Lock {
	found, _ := locks.Load(token)
	return found.(*gamutdb.Lock)
}

var operations = map[string]func(*request) (any, error){
	"get": get, "put": put, "rewrite": rewrite, "merge": merge, "putMany": putMany, "getMany": getMany,
	"txn": txn, "buy": buy, "changes": changes, "poll": poll, "lock": acquire, "bench": bench,
	"number": number, "setAndModify": setAndModify, "audit": audit, "awaitChanges": awaitChanges,
	"delete":    func(r *request) (any, error) { return r.table.Delete(ctx, r.key) },
	"increment": func(r *request) (any, error) { _, err := r.table.Increment(ctx, r.key, 1); return nil, err },
	"take": func(r *request) (any, error) {
		changed, err := r.table.Change(ctx, r.key, takeOne)
		return changed.Numbers["count"], err
	},
	"scan": func(r *request) (any, error) { return keysOf(r.table.Scan(ctx, gamutdb.Range{Prefix: r.Prefix})) },
	"query": func(r *request) (any, error) {
		return keysOf(r.table.Query(ctx, r.Index, gamutdb.IndexRange{Equal: []any{r.Equal}}))
	},
	"isHeld": func(r *request) (any, error) { return lock(r.Token).IsHeld(), nil },
	"isLost": func(r *request) (any, error) {
		return errors.Is(context.Cause(lock(r.Token).Context()), gamutdb.ErrLockLost), nil
	},
	"unlock": func(r *request) (any, error) { return nil, lock(r.Token).Release(ctx) },
	"close":  func(r *request) (any, error) { r.db.Close(); return nil, nil },
}

func get(r *request) (any, error) {
	item, err := r.table.Get(ctx, r.key)
	if errors.Is(err, gamutdb.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	var values []object
	for _, each := range item.Siblings {
		if each.IsDocument {
			values = append(values, object{"value": json.RawMessage(each.Data)})
		} else {
			values = append(values, object{"bytes": each.Data})
		}
	}
	return object{"values": values}, nil
}

func put(r *request) (any, error) {
	var options []gamutdb.WriteOption
	if r.IfAbsent {
		options = append(options, gamutdb.IfAbsent())
	}
	if r.IfVersion != "" {
		options = append(options, gamutdb.IfVersion(r.IfVersion))
	}
	if r.TTLMs != 0 {
		options = append(options, gamutdb.WithTTL(millis(r.TTLMs)))
	}
	if r.Fence != 0 {
		options = append(options, gamutdb.FencedBy(lock(r.Fence)))
	}
	if r.Value == nil {
		return r.table.Put(ctx, r.key, r.Bytes, options...)
	}
	return r.table.Put(ctx, r.key, r.Value, options...)
}

func rewrite(r *request) (any, error) {
	var value any
	if err := must(r.table.Get(ctx, r.key)).Decode(&value); err != nil {
		return nil, err
	}
	return r.table.Put(ctx, r.key, value)
}

func merge(r *request) (any, error) {
	item := must(r.table.Get(ctx, r.key))
	var merged []string
	for _, each := range item.Siblings {
		var elements []string
		must(0, each.Decode(&elements))
		merged = append(merged, elements...)
	}
	slices.Sort(merged)
	return r.table.Put(ctx, r.key, merged, gamutdb.WithContext(item.Context))
}

func putMany(r *request) (any, error) {
	var entries []gamutdb.Entry
	for _, key := range r.Keys {
		entries = append(entries, gamutdb.Entry{Key: toKey(key), Value: r.Value})
	}
	results, err := r.table.PutMany(ctx, entries, gamutdb.IfAbsent())
	var codes []string
	for _, each := range results {
		codes = append(codes, code(each.Err))
	}
	return codes, err
}

func getMany(r *request) (any, error) {
	var keys []gamutdb.Key
	for _, key := range r.Keys {
		keys = append(keys, toKey(key))
	}
	results, err := r.table.GetMany(ctx, keys)
	var found []bool
	for _, each := range results {
		found = append(found, each.Err == nil)
	}
	return found, err
}

func txn(r *request) (any, error) {
	var results [][3]any
	err := r.db.Transact(ctx, func(tx *gamutdb.Tx) error {
		results = slices.Clone(r.Ops)
		for i, op := range r.Ops {
			key, elements := gamutdb.K(op[1].(string)), []any{}
			if item, err := tx.Get(ctx, r.table, key); err == nil {
				must(0, item.Decode(&elements))
			} else if !errors.Is(err, gamutdb.ErrNotFound) {
				return err
			}
			if op[0] == "append" {
				tx.Put(r.table, key, append(elements, op[2]))
			} else {
				results[i][2] = elements
			}
		}
		return nil
	})
	return results, err
}

func buy(r *request) (any, error) {
	return nil, r.db.Transact(ctx, func(tx *gamutdb.Tx) error {
		_, err := tx.Get(ctx, r.table, r.key)
		tx.Change(r.table, r.key, takeOne)
		tx.Put(r.table, gamutdb.K(r.Order), 1, gamutdb.IfAbsent())
		return err
	})
}

func number(r *request) (any, error) {
	return nil, r.db.Transact(ctx, func(tx *gamutdb.Tx) error {
		item, err := tx.Get(ctx, r.table, r.key)
		if err != nil {
			return err
		}
		var next int
		must(0, item.Decode(&next))
		order := gamutdb.K("o" + strconv.Itoa(next))
		if next == 1 {
			must(r.table.Put(ctx, order, 1))
			must(r.table.Put(ctx, r.key, 2))
		}
		if r.ReadsOrder {
			if _, err := tx.Get(ctx, r.table, order); err != nil && !errors.Is(err, gamutdb.ErrNotFound) {
				return err
			}
		}
		tx.Put(r.table, order, 1, gamutdb.IfAbsent())
		tx.Put(r.table, r.key, next+1)
		return nil
	})
}

func audit(r *request) (any, error) {
	wrongTotal := errors.New("wrong total")
	err := r.db.Transact(ctx, func(tx *gamutdb.Tx) error {
		var total, value int
		for _, key := range r.Keys {
			must(0, must(tx.Get(ctx, r.table, toKey(key))).Decode(&value))
			total += value
		}
		if total != 100 {
			return wrongTotal
		}
		return nil
	})
	if errors.Is(err, wrongTotal) {
		return false, nil
	}
	return true, err
}

func setAndModify(r *request) (any, error) {
	return nil, r.db.Transact(ctx, func(tx *gamutdb.Tx) error {
		value := []int{1}
		tx.Change(r.table, r.key, []gamutdb.Step{gamutdb.Set("list", value)})
		value[0] = 2
		return nil
	})
}

func changes(r *request) (any, error) {
	var found []object
	for change, err := range r.table.Changes(ctx, r.Start) {
		if err != nil {
			return nil, err
		}
		var values [2]any
		for i, item := range []*gamutdb.Item{change.Before, change.After} {
			if item != nil {
				must(0, item.Decode(&values[i]))
			}
		}
		found = append(found, object{"key": fromKey(change.Key), "values": values, "position": change.Position})
		if len(found) == r.Count || values[1] == r.Until {
			break
		}
	}
	return found, nil
}

func poll(r *request) (any, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer time.AfterFunc(millis(r.WaitMs), cancel).Stop()
	_, err := r.table.ReadChanges(ctx, gamutdb.Start, 0)
	if errors.Is(err, context.Canceled) {
		return false, nil
	}
	return true, err
}

func awaitChanges(r *request) (any, error) {
	page, err := r.table.ReadChanges(ctx, gamutdb.Start, millis(r.WaitMs))
	return page.Position, err
}

func acquire(r *request) (any, error) {
	options := gamutdb.LockOptions{Lease: millis(r.LeaseMs), Wait: millis(r.WaitMs)}
	if r.WaitMs == 0 {
		options.Wait = gamutdb.NoWait
	}
	held, err := r.db.Lock(ctx, r.Name, options)
	if err != nil {
		return nil, err
	}
	locks.Store(held.Token(), held)
	return held.Token(), nil
}
