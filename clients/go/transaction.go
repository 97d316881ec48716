package gamutdb

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"sync/atomic"
	"time"
)

// Tx is one run of a transaction. Its writes take effect at the commit, and an invalid write fails
// the commit. It is not safe for concurrent use. After its function has returned, Get fails, and
// Put, Delete and Change panic, because the write would be lost.
type Tx struct {
	client   *Client
	slots    []*slot
	byKey    map[slotKey]*slot
	err      error
	hasEnded atomic.Bool
}

const txEnded = "the transaction has ended; use it only inside its function"

type slotKey struct {
	table string
	key   Key
}

// slot is what a transaction has done with one key, in the form of the HTTP API.
type slot struct {
	Table string `json:"table"`
	keyJSON
	valueJSON
	writeOptions
	Delete bool            `json:"delete,omitempty"`
	Change json.RawMessage `json:"change,omitempty"`

	isRead, isWritten bool
	// read is nil if the item did not exist.
	read *Sibling
}

// Transact runs body in a serializable transaction. If body returns an error, nothing is written.
// After a conflict, body runs again, so it should have no other side effects.
//
// Reads are validated at the end, so a run that is about to be repeated can see items from
// different times. If body fails after reading several items and one of them has changed, it runs
// again; otherwise, the caller receives its error. A condition that is not satisfied fails the
// transaction once the reads are known to be unchanged. A commit that an unavailable partition
// aborts is retried.
//
// Scans and queries are not part of the transaction, and neither are calls on a table. A panic in
// body is never intercepted.
func (c *Client) Transact(ctx context.Context, body func(*Tx) error) error {
	deadline, hasDeadline := ctx.Deadline()
	if !hasDeadline {
		deadline = time.Now().Add(c.cluster.timeout())
	}
	for failures := 0; ; failures++ {
		if failure := c.cluster.ended(ctx); failure != nil {
			return failure
		}
		tx := &Tx{client: c, byKey: map[slotKey]*slot{}}
		if err := tx.execute(body); err == nil {
			if err = tx.commit(ctx); hasCode(err, "condition_not_met") {
				err = tx.confirm(ctx, err)
			}
			if !hasCode(err, "transaction_conflict") {
				return err
			}
		} else if !tx.runsAgain(ctx, err) {
			return err
		}
		if pause := backoff(failures); time.Until(deadline) < pause || !sleep(ctx, pause) {
			reason := "every attempt was aborted by concurrent writes or an unavailable partition"
			return &Error{Outcome: "refused", Code: "transaction_conflict", Reason: reason, cause: ctx.Err()}
		}
	}
}

func (tx *Tx) execute(body func(*Tx) error) error {
	defer tx.hasEnded.Store(true)
	return body(tx)
}

// Get reads an item, or returns an error that matches ErrNotFound. The transaction commits only if
// the item is still unchanged.
func (tx *Tx) Get(ctx context.Context, table *Table, key Key) (*Item, error) {
	if tx.hasEnded.Load() {
		return nil, invalid(txEnded, nil)
	}
	if failure := tx.client.cluster.ended(ctx); failure != nil {
		return nil, failure
	}
	s := tx.slot(table, key)
	if s.Change != nil {
		return nil, invalid("a key cannot be read after a change in the same transaction", nil)
	}
	if !s.isRead && !s.isWritten {
		var err error
		if s.read, err = tx.read(ctx, s); err != nil {
			return nil, err
		}
		if tx.hasEnded.Load() {
			return nil, invalid(txEnded, nil)
		}
		s.isRead = true
	}
	switch {
	case s.isWritten && !s.Delete:
		return &Item{Key: key, Siblings: []Sibling{s.sibling()}}, nil
	case s.isWritten || s.read == nil:
		return nil, &Error{Outcome: "refused", Code: "not_found", Reason: "the item does not exist"}
	}
	value := *s.read
	value.Data = slices.Clone(value.Data)
	return &Item{Key: key, Siblings: []Sibling{value}}, nil
}

// Put stores a value. A condition refers to the item as it was before the transaction.
func (tx *Tx) Put(table *Table, key Key, value any, options ...WriteOption) {
	encoded, err := encodeValue(value)
	tx.err = errors.Join(tx.err, err)
	tx.write(table, key, applyOptions(options), nil).valueJSON = encoded
}

// Delete deletes an item if it exists.
func (tx *Tx) Delete(table *Table, key Key, options ...WriteOption) {
	tx.write(table, key, applyOptions(options), nil).Delete = true
}

// Change updates a document without reading it. It must be the only write to its key.
func (tx *Tx) Change(table *Table, key Key, steps []Step, options ...WriteOption) {
	o := applyOptions(options)
	// Encoded now, so that the application can go on modifying its values.
	change, err := marshal(changeJSON{steps, o.initial, o.TTL})
	tx.err = errors.Join(tx.err, err)
	o.TTL = ""
	tx.write(table, key, o, change)
}

func (tx *Tx) slot(table *Table, key Key) *slot {
	s := tx.byKey[slotKey{table.name, key}]
	if s == nil {
		s = &slot{Table: table.name, keyJSON: key.json()}
		tx.byKey[slotKey{table.name, key}] = s
		tx.slots = append(tx.slots, s)
	}
	return s
}

func (tx *Tx) write(table *Table, key Key, o writeOptions, change json.RawMessage) *slot {
	if tx.hasEnded.Load() {
		panic("gamut: " + txEnded)
	}
	s := tx.slot(table, key)
	if s.isWritten {
		if s.Change != nil || change != nil || o.condition != (condition{}) {
			tx.err = errors.Join(tx.err, invalid("the key is already written; combine the writes into one", nil))
		}
		o.condition = s.condition
	}
	s.isWritten, s.writeOptions, s.Change, s.valueJSON, s.Delete = true, o, change, valueJSON{}, false
	return s
}

// read returns the current value of a key, or nil if it has none.
func (tx *Tx) read(ctx context.Context, s *slot) (*Sibling, error) {
	item, err := tx.client.Table(s.Table).AtLevel("linearizable").Get(ctx, s.key())
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return &item.Siblings[0], nil
}

func versionOf(value *Sibling) string {
	if value == nil {
		return ""
	}
	return value.Version
}

// requireUnchanged replaces the condition of a key that was read with one on its version.
func (s *slot) requireUnchanged() error {
	version := versionOf(s.read)
	if (s.IfVersion != nil && *s.IfVersion != version) || (s.IfAbsent && s.read != nil) || (s.IfPresent && s.read == nil) {
		reason := "the condition on a key of table " + s.Table + " is not satisfied"
		return &Error{Outcome: "refused", Code: "condition_not_met", Reason: reason, CurrentVersion: version}
	}
	s.condition = s.unchanged()
	return nil
}

// unchanged returns the condition that a key is as it was read.
func (s *slot) unchanged() condition {
	if s.read == nil {
		return condition{IfAbsent: true}
	}
	return condition{IfVersion: &s.read.Version}
}

func (tx *Tx) commit(ctx context.Context) error {
	var writes, reads []*slot
	for _, s := range tx.slots {
		if s.isRead {
			tx.err = errors.Join(tx.err, s.requireUnchanged())
		}
		if s.isWritten {
			writes = append(writes, s)
		} else if s.isRead {
			reads = append(reads, s)
		}
	}
	if tx.slots = slices.Concat(writes, reads); tx.err != nil || len(tx.slots) == 0 {
		return tx.err
	}
	return tx.post(ctx, tx.slots, &request{session: tx.client.session, writeCount: 1})
}

func (tx *Tx) post(ctx context.Context, items []*slot, r *request) (err error) {
	r.method, r.target = http.MethodPost, "/v1/transactions"
	if r.body, err = marshal(map[string]any{"items": items}); err == nil {
		_, err = tx.client.cluster.send(ctx, r)
	}
	return err
}

// runsAgain reports whether the function may have failed because its reads do not fit together.
func (tx *Tx) runsAgain(ctx context.Context, err error) bool {
	var ofCall *Error
	checks := tx.checks()
	if len(checks) < 2 || (errors.As(err, &ofCall) && ofCall.Code != "not_found") {
		return false
	}
	err = tx.post(ctx, checks, &request{})
	return hasCode(err, "condition_not_met") || hasCode(err, "transaction_conflict")
}

// checks returns the items that require each key that was read to be unchanged.
func (tx *Tx) checks() (checks []*slot) {
	for _, s := range tx.slots {
		if s.isRead {
			checks = append(checks, &slot{Table: s.Table, keyJSON: s.keyJSON, writeOptions: writeOptions{condition: s.unchanged()}})
		}
	}
	return checks
}

// confirm returns the error of a failed condition if all reads are still current, and a conflict
// if an item changed after it was read.
func (tx *Tx) confirm(ctx context.Context, unmet error) error {
	conflict := &Error{Outcome: "refused", Code: "transaction_conflict"}
	var failure *Error
	if errors.As(unmet, &failure) && failure.Item != nil {
		if s := tx.slots[*failure.Item]; s.isRead && s.Change == nil {
			return conflict
		}
	}
	// The error reports only one item, whose write may have been computed from any of the reads.
	checks := tx.checks()
	if len(checks) == 0 {
		return unmet
	}
	switch err := tx.post(ctx, checks, &request{}); {
	case err == nil:
		return unmet
	case hasCode(err, "condition_not_met"):
		return conflict
	default:
		return err
	}
}
