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
	"strings"
	"time"

	"gamutdb"
)

var (
	ctx        = context.Background()
	errAborted = errors.New("aborted")
	config     gamutdb.Config
	// The client itself has the empty name.
	sessions = map[string]*gamutdb.Client{}
	locks    = map[string]*gamutdb.Lock{}
)

func main() {
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 64<<20)
	for lines.Scan() {
		fmt.Printf("%s\n", must(json.Marshal(respond(lines.Bytes()))))
	}
}

func respond(line []byte) object {
	head := parse[struct {
		Op   string
		Seed uint64
	}](line)
	random = rand.New(rand.NewPCG(head.Seed, 0))
	if strings.HasPrefix(head.Op, "typed_") {
		return response(executeTyped(parse[typedCall](line)))
	}
	return response(execute(parse[call](line)))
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
	case "list_tables", "alter_table", "drop_table", "list_indexes", "create_index", "create_global_index", "create_synchronous_index", "drop_index":
		return manageCatalog(c)
	case "await_index":
		return nil, awaitIndex(c)
	case "index_duplicates":
		return collect(c.table().IndexDuplicates(ctx, c.Index), duplicateOf, 0)
	case "bypass_transaction":
		return bypassTransaction(c)
	case "put", "delete", "change":
		return write(c)
	case "increment":
		return increment(c)
	case "get_many":
		results, err := c.table().GetMany(ctx, convert(c.Keys, toKey))
		return convert(results, func(r gamutdb.ReadResult) object { return response(itemOf(r.Item), r.Err) }), err
	case "put_many":
		entry := func(each call) gamutdb.Entry { return gamutdb.Entry{Key: toKey(each.Key), Value: toValue(each.Value)} }
		results, err := c.table().PutMany(ctx, convert(c.Items, entry), c.writeOptions()...)
		return convert(results, func(r gamutdb.WriteResult) object { return response(r.Version, r.Err) }), err
	case "scan", "scan_pages", "count", "query", "query_pages", "query_count", "delete_range":
		if selected := c.selection(); selected != nil {
			return readSelection(c, selected)
		}
		return readTable(c)
	case "read_all":
		return readAll(c)
	case "read_numbers":
		return readNumbers(c)
	case "consumer_run", "consumer_restart":
		return consume(c)
	case "transaction", "interrupted_transaction":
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
	config = gamutdb.Config{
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
	create := c.client().CreateTable
	if c.ExistOK {
		create = c.client().OpenTable
	}
	table, err := create(ctx, c.Table, c.Options)
	require(err != nil || table.Name() == c.Table, table)
	return err
}

func write(c call) (any, error) {
	var item *gamutdb.Item
	options := c.writeOptions()
	switch c.Returning {
	case "old":
		options = append(options, gamutdb.ReturningOld(&item))
	case "new":
		options = append(options, gamutdb.ReturningNew(&item))
	}
	var err error
	result := object{}
	switch c.Op {
	case "put":
		result["version"], err = c.table().Put(ctx, toKey(c.Key), toValue(c.Value), options...)
	case "delete":
		result["version"], err = c.table().Delete(ctx, toKey(c.Key), options...)
	default:
		result, err = change(c, options)
	}
	if c.Returning != "" {
		result["item"] = itemOf(item)
	} else if c.Op != "change" {
		return result["version"], err
	}
	return result, err
}

func change(c call, options []gamutdb.WriteOption) (object, error) {
	changed, err := c.table().Change(ctx, toKey(c.Key), c.changeSteps(), options...)
	numbers, sums := object{}, []string{}
	result := object{"version": changed.Version, "numbers": numbers}
	for name, number := range changed.Numbers {
		numbers[name] = number.String()
	}
	for _, step := range parse[[]changeStep](c.Steps) {
		if _, isDotted := step.Field.(string); step.Op == "add" {
			sums = append(sums, changed.Numbers[toPath(step.Field).String()].String())
			if !isDotted || result["sums"] != nil {
				result["sums"] = sums
			}
		}
	}
	return result, err
}

func increment(c call) (any, error) {
	amount, err := strconv.ParseInt(cmp.Or(c.Amount, "1"), 10, 64)
	if err != nil || c.AtLeast != "" || c.AtMost != "" {
		return nil, errors.ErrUnsupported
	}
	if options := c.writeOptions(); options != nil {
		number, err := c.table().IncrementWith(ctx, toKey(c.Key), amount, options...)
		return orNull(number.String()), err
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
