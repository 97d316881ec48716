// The driver for the Go client. See ../../README.md for the protocol.
package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"os"
	"strconv"
	"time"

	"gamutdb"
)

var (
	ctx        = context.Background()
	errAborted = errors.New("aborted")
	// The client itself has the empty name.
	sessions = map[string]*gamutdb.Client{}
	locks    = map[string]*gamutdb.Lock{}
)

func main() {
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 64<<20)
	for lines.Scan() {
		c := parse[call](lines.Bytes())
		random = rand.New(rand.NewPCG(c.Seed, 0))
		fmt.Printf("%s\n", must(json.Marshal(response(execute(c)))))
	}
}

func execute(c call) (any, error) {
	switch c.Op {
	case "unused":
		return unused(), nil
	case "connect":
		return nil, connect(c)
	case "open_session":
		token := sessions[c.Resume].SessionToken()
		sessions[c.Name] = c.client().Session(token)
		require(c.Resume == "" || sessions[c.Name].SessionToken() == token, token)
		return nil, nil
	case "create_table":
		return nil, createTable(c)
	case "get":
		item, err := c.table().Get(ctx, toKey(c.Key))
		return itemOf(item), err
	case "put":
		return c.table().Put(ctx, toKey(c.Key), toValue(c.Value), c.writeOptions()...)
	case "delete":
		return c.table().Delete(ctx, toKey(c.Key), c.writeOptions()...)
	case "change":
		return change(c)
	case "increment":
		return increment(c)
	case "get_many":
		results, err := c.table().GetMany(ctx, convert(c.Keys, toKey))
		return convert(results, func(r gamutdb.ReadResult) object { return response(itemOf(r.Item), r.Err) }), err
	case "put_many":
		entry := func(each call) gamutdb.Entry { return gamutdb.Entry{Key: toKey(each.Key), Value: toValue(each.Value)} }
		results, err := c.table().PutMany(ctx, convert(c.Items, entry), c.writeOptions()...)
		return convert(results, func(r gamutdb.WriteResult) object { return response(r.Version, r.Err) }), err
	case "scan":
		return collect(c.table().Scan(ctx, c.keyRange()), itemOf, 0)
	case "scan_pages":
		return scanPages(c)
	case "query":
		return collect(c.table().Query(ctx, c.Index, c.indexRange()), itemOf, 0)
	case "transaction":
		return transaction(c)
	case "read_changes", "follow_changes":
		return changes(c)
	case "lock":
		return lock(c)
	case "unlock":
		held := locks[c.Name]
		delete(locks, c.Name)
		err := held.Release(ctx)
		require(!held.IsHeld() && held.Context().Err() != nil, c.Name)
		return nil, err
	}
	return nil, errors.ErrUnsupported
}

func connect(c call) (err error) {
	if previous := c.client(); previous != nil {
		previous.Close()
	}
	for name, held := range locks {
		require(errors.Is(held.Release(ctx), gamutdb.ErrLockLost), name)
	}
	clear(locks)
	config := gamutdb.Config{
		Addresses:   choose([]string{c.HTTP}, []string{c.HTTP, c.HTTP}, []string{c.HTTP + ", " + c.HTTP}),
		Credentials: c.Credentials,
		Timeout:     time.Duration(c.TimeoutMs) * time.Millisecond,
	}
	if c.Token != "" {
		config.Token = c.Token
	}
	if c.AttemptTimeoutMs != 0 {
		config.AttemptTimeout = time.Duration(c.AttemptTimeoutMs) * time.Millisecond
	}
	sessions[""], err = gamutdb.Connect(config)
	return err
}

func createTable(c call) error {
	if !c.ExistOK {
		return errors.ErrUnsupported
	}
	table, err := c.client().OpenTable(ctx, c.Table, c.Options)
	require(err != nil || table.Name() == c.Table, table)
	return err
}

func change(c call) (any, error) {
	changed, err := c.table().Change(ctx, toKey(c.Key), c.changeSteps(), c.writeOptions()...)
	numbers := object{}
	for name, number := range changed.Numbers {
		numbers[name] = number.String()
	}
	return object{"version": changed.Version, "numbers": numbers}, err
}

func increment(c call) (any, error) {
	amount, err := strconv.ParseInt(cmp.Or(c.Amount, "1"), 10, 64)
	if err != nil || c.AtLeast != "" || c.AtMost != "" {
		return nil, errors.ErrUnsupported
	}
	number, err := c.table().Increment(ctx, toKey(c.Key), amount)
	return orNull(number.String()), err
}

// collect returns the first count elements, or all of them if count is 0.
func collect[T any](elements iter.Seq2[T, error], each func(T) any, count int) (any, error) {
	all := []any{}
	for element, err := range elements {
		if err != nil {
			return nil, err
		}
		if all = append(all, each(element)); len(all) == count {
			break
		}
	}
	return all, nil
}

func scanPages(c call) (any, error) {
	var pages []any
	for token := ""; ; {
		page, err := c.table().ScanPage(ctx, c.keyRange(), cmp.Or(c.Limit, 100), token)
		pages = append(pages, convert(page.Items, itemOf))
		if token = page.Token; token == "" {
			return pages, err
		}
	}
}

func transaction(c call) (any, error) {
	var reads []any
	err := c.client().Transact(ctx, func(tx *gamutdb.Tx) error {
		reads = []any{}
		for _, step := range parse[[]call](c.Steps) {
			switch table, key := step.table(), toKey(step.Key); step.Op {
			case "get":
				item, err := tx.Get(ctx, table, key)
				if err != nil && !errors.Is(err, gamutdb.ErrNotFound) {
					return err
				}
				reads = append(reads, onlyValueOf(item))
			case "put":
				tx.Put(table, key, toValue(step.Value), step.writeOptions()...)
			case "delete":
				tx.Delete(table, key, step.writeOptions()...)
			case "change":
				tx.Change(table, key, step.changeSteps(), step.writeOptions()...)
			}
		}
		if c.Abort {
			return errAborted
		}
		return nil
	})
	return reads, err
}

func changes(c call) (any, error) {
	if c.Partition != nil {
		return nil, errors.ErrUnsupported
	}
	if c.Op == "follow_changes" {
		return collect(c.table().Changes(ctx, c.position()), eventOf, c.Count)
	}
	for position, events := c.position(), []any{}; ; {
		page, err := c.table().ReadChanges(ctx, position, c.wait())
		if len(page.Changes) == 0 {
			return object{"changes": events, "position": page.Position}, err
		}
		position, events = page.Position, append(events, convert(page.Changes, eventOf)...)
	}
}

func lock(c call) (any, error) {
	options := gamutdb.LockOptions{Lease: time.Duration(c.LeaseMs) * time.Millisecond, Wait: c.wait(), Owner: c.Owner}
	if c.WaitMs != nil && *c.WaitMs == 0 {
		options.Wait = gamutdb.NoWait
	}
	held, err := c.client().Lock(ctx, c.Name, options)
	if err != nil {
		return nil, err
	}
	require(held.IsHeld(), c.Name)
	locks[c.Name] = held
	return strconv.FormatInt(held.Token(), 10), nil
}
