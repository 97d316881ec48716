package gamutdb

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"sync/atomic"
	"time"
)

// Tx is one run of a transaction. Its writes take effect at the commit, and an invalid write fails
// the commit. It is not safe for concurrent use. After its function has returned, reads fail, and
// Put, Delete and Change panic, because the write would be lost.
//
// A key can be written several times. The condition of its first write refers to the item as it was
// before the transaction. A later write can have IfAbsent or IfPresent, which refer to the result of
// the earlier ones, but no other condition.
type Tx struct {
	client *Client
	slots  []*slot
	byKey  map[slotKey]*slot
	ranges []*rangeRead
	err    error
	// isOutdated is set if two reads of a key have returned different versions.
	isOutdated bool
	// failedChange is the last error of a read that evaluated a change.
	failedChange *Error
	hasEnded     atomic.Bool
}

const txEnded = "the transaction has ended; use it only inside its function"

var invalidItemForm = regexp.MustCompile(`^items\[([0-9]+)\]: `)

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
	Delete   bool            `json:"delete,omitempty"`
	Change   *encodedChange  `json:"change,omitempty"`
	IfFields json.RawMessage `json:"ifFields,omitempty"`

	isRead, isWritten bool
	// read is nil if the item did not exist.
	read *Sibling
	// isProjected is set if read has only some fields of the document.
	isProjected bool
	// replaced is a change that a later write has overwritten. It must still be applicable.
	replaced *encodedChange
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
// A run with a scan or query is always validated. If that is not possible, the caller receives the
// reason instead of the error of body.
//
// Calls on a table or on this client are not part of the transaction. On the goroutine that runs
// body, they log a warning, or fail with Config.StrictTransactions. A panic in body is never
// intercepted.
func (c *Client) Transact(ctx context.Context, body func(*Tx) error) error {
	if err := c.cluster.checkBypass(ctx); err != nil {
		return err
	}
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
			if err = tx.commit(ctx); hasCode(err, "condition_not_met") || hasCode(err, "duplicate_value") {
				err = tx.confirm(ctx, err)
			}
			if !hasCode(err, "transaction_conflict") {
				return err
			}
		} else if err = tx.finalError(ctx, err); err != nil {
			return err
		}
		if pause := backoff(failures); time.Until(deadline) < pause || !sleep(ctx, pause) {
			reason := "every attempt was aborted by concurrent writes or an unavailable partition"
			return &Error{Outcome: "refused", Code: "transaction_conflict", Cause: "conflict", Reason: reason, wrapped: ctx.Err()}
		}
	}
}

func (tx *Tx) execute(body func(*Tx) error) error {
	defer tx.hasEnded.Store(true)
	defer tx.client.cluster.functions.enter()()
	return body(tx)
}

// Get reads an item, or returns an error that matches ErrNotFound. The result includes the
// transaction's own writes. The transaction commits only if the item is still unchanged.
func (tx *Tx) Get(ctx context.Context, table *Table, key Key) (*Item, error) {
	items, err := tx.GetMany(ctx, table, []Key{key})
	if err != nil {
		return nil, err
	}
	if items[0] == nil {
		return nil, notFound()
	}
	return items[0], nil
}

// GetMany is Get for several keys, which it reads in one batch. It returns the items in the given
// order, with nil for an item that does not exist.
func (tx *Tx) GetMany(ctx context.Context, table *Table, keys []Key) ([]*Item, error) {
	if tx.hasEnded.Load() {
		return nil, invalid(txEnded, nil)
	}
	if failure := tx.client.cluster.ended(ctx); failure != nil {
		return nil, failure
	}
	var unread []Key
	for _, key := range keys {
		if s := tx.slot(table, key); !s.hasValue() && (!s.isWritten || s.Change != nil) {
			unread = append(unread, key)
		}
	}
	found, err := tx.read(ctx, table.name, unread)
	if err != nil {
		return nil, err
	}
	if tx.hasEnded.Load() {
		return nil, invalid(txEnded, nil)
	}
	for i, key := range unread {
		if err := tx.record(tx.slot(table, key), found[i], false); err != nil {
			return nil, err
		}
	}
	items := make([]*Item, len(keys))
	for i, key := range keys {
		value, failure := tx.slot(table, key).value()
		if failure != nil {
			tx.failedChange = failure
			return nil, failure
		}
		if value != nil {
			items[i] = &Item{Key: key, Siblings: []Sibling{*value}}
		}
	}
	return items, nil
}

func (s *slot) hasValue() bool { return s.isRead && !s.isProjected }

// record makes the commit depend on a value that was read. It ends this run if an earlier read of the
// key has returned another version.
func (tx *Tx) record(s *slot, found *Sibling, isProjected bool) error {
	if s.isRead && ((s.read == nil) != (found == nil) || (found != nil && found.Version != s.read.Version)) {
		tx.isOutdated = true
		return conflict("an item has changed between two reads, so the transaction runs again")
	}
	if !s.hasValue() {
		s.read, s.isRead, s.isProjected = found, true, isProjected
	}
	return nil
}

func conflict(reason string) *Error {
	return &Error{Outcome: "refused", Code: "transaction_conflict", Cause: "conflict", Reason: reason}
}

// value returns a copy of the value that the key has in the transaction, or nil if it has none.
func (s *slot) value() (*Sibling, *Error) {
	switch {
	case s.Change != nil:
		document, failure := s.Change.applyTo(s.read)
		return &Sibling{Data: slices.Clone(document), IsDocument: true}, s.blame(failure)
	case s.isWritten && !s.Delete:
		value := s.sibling()
		return &value, nil
	case s.isWritten || s.read == nil:
		return nil, nil
	}
	value := *s.read
	value.Data = slices.Clone(value.Data)
	return &value, nil
}

// blame adds the item to an error, if there is one.
func (s *slot) blame(failure *Error) *Error {
	if failure != nil {
		failure.Table, failure.Key = s.Table, s.key()
		failure.Reason = fmt.Sprintf("transaction aborted: key %q of table %s: %s", failure.Key, s.Table, failure.Reason)
	}
	return failure
}

// Put stores a value.
func (tx *Tx) Put(table *Table, key Key, value any, options ...WriteOption) {
	encoded, err := encodeValue(value)
	s := tx.write(table, key, applyOptions(options), err)
	s.valueJSON, s.Delete, s.Change, s.replaced = encoded, false, nil, cmp.Or(s.Change, s.replaced)
}

// Delete deletes an item if it exists.
func (tx *Tx) Delete(table *Table, key Key, options ...WriteOption) {
	s := tx.write(table, key, applyOptions(options), nil)
	s.valueJSON, s.Delete, s.Change, s.replaced = valueJSON{}, true, nil, cmp.Or(s.Change, s.replaced)
}

// Change updates a document. It does not read the item, unless the transaction later reads or
// replaces it.
func (tx *Tx) Change(table *Table, key Key, steps []Step, options ...WriteOption) {
	tx.requireActive()
	o := applyOptions(options)
	change, err := encodeChange(steps, &o)
	earlier := *tx.slot(table, key)
	switch s := tx.write(table, key, o, err); {
	case err != nil:
	case !earlier.isWritten:
		s.Change = change
	case s.Change != nil:
		s.Change.Steps, s.Change.TTL = append(s.Change.Steps, change.Steps...), cmp.Or(change.TTL, s.Change.TTL)
	default: // The earlier write determines the document, so the change is applied here.
		current, _ := s.value() // Only a change can fail.
		document, failure := change.applyTo(current)
		if failure != nil {
			tx.fail(s.blame(failure))
			return
		}
		s.valueJSON, s.Delete, s.TTL = valueJSON{Document: document}, false, cmp.Or(change.TTL, earlier.TTL)
	}
}

func (tx *Tx) fail(err error) { tx.err = cmp.Or(tx.err, err) }

func (tx *Tx) requireActive() {
	if tx.hasEnded.Load() {
		panic("gamut: " + txEnded)
	}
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

// write records the options of a write, and the error of encoding it. The caller sets its action.
func (tx *Tx) write(table *Table, key Key, o writeOptions, err error) *slot {
	tx.requireActive()
	s := tx.slot(table, key)
	fields, fieldsErr := o.fields.encode()
	var failure *Error
	switch {
	case errors.As(cmp.Or(err, fieldsErr), &failure):
		tx.fail(s.blame(failure))
	case o.returning != "":
		tx.fail(s.blame(invalid("ReturningOld and ReturningNew do not apply to a transaction; use Get", nil)))
	case o.FencedBy != "" || o.Context != "":
		tx.fail(s.blame(invalid("FencedBy and WithContext do not apply to a transaction", nil)))
	case !s.isWritten:
		s.condition, s.IfFields = o.condition, fields
	case o.IfVersion != nil || o.fields != nil:
		tx.fail(s.blame(invalid("only the first write to a key can have IfVersion or IfFields", nil)))
	case o.IfAbsent && !s.Delete:
		tx.fail(s.blame(unmet("exists", "the transaction has already written the item")))
	case o.IfPresent && s.Delete:
		tx.fail(s.blame(unmet("missing", "the transaction has deleted the item")))
	}
	o.condition = s.condition
	s.isWritten, s.writeOptions = true, o
	return s
}

func (tx *Tx) table(name string) *Table {
	handle := tx.client.Table(name)
	handle.level, handle.isOfTx = "linearizable", true
	return handle
}

// read returns the current value of each key, or nil if it has none.
func (tx *Tx) read(ctx context.Context, table string, keys []Key) (_ []*Sibling, err error) {
	handle, results := tx.table(table), make([]ReadResult, len(keys))
	if len(keys) == 1 {
		results[0].Item, results[0].Err = handle.Get(ctx, keys[0])
	} else if results, err = handle.GetMany(ctx, keys); err != nil {
		return nil, err
	}
	values := make([]*Sibling, len(keys))
	for i, result := range results {
		switch {
		case errors.Is(result.Err, ErrNotFound):
		case result.Err != nil:
			return nil, result.Err
		case len(result.Item.Siblings) > 1:
			return nil, siblingsInTransaction(handle.name)
		default:
			values[i] = &result.Item.Siblings[0]
		}
	}
	return values, nil
}

func siblingsInTransaction(table string) error {
	return invalid("table "+table+" has siblings, so it does not support transactions", nil)
}

// requireUnchanged replaces the condition of a key that was read with one on its version.
func (s *slot) requireUnchanged() *Error {
	var failure *Error
	switch {
	case s.IfVersion != nil && (s.read == nil || *s.IfVersion != s.read.Version):
		failure = unmet("version", "the item does not have the required version")
	case s.IfAbsent && s.read != nil:
		failure = unmet("exists", "the item exists")
	case s.IfPresent && s.read == nil:
		failure = unmet("missing", "the item does not exist")
	case s.replaced != nil:
		_, failure = s.replaced.applyTo(s.read)
	}
	if failure != nil && s.read != nil {
		failure.CurrentVersion = s.read.Version
	}
	s.condition = s.unchanged()
	return s.blame(failure)
}

// unchanged returns the condition that a key is as it was read.
func (s *slot) unchanged() condition {
	if s.read == nil {
		return condition{IfAbsent: true}
	}
	return condition{IfVersion: &s.read.Version}
}

func (tx *Tx) commit(ctx context.Context) error {
	if tx.isOutdated {
		return conflict("an item has changed")
	}
	var writes, reads []*slot
	for _, s := range tx.slots {
		if s.replaced != nil && !s.hasValue() && tx.err == nil {
			found, err := tx.read(ctx, s.Table, []Key{s.key()})
			if err == nil {
				err = tx.record(s, found[0], false)
			}
			if err != nil {
				return err
			}
		}
		if s.isRead {
			if failure := s.requireUnchanged(); failure != nil {
				tx.fail(failure)
			}
		}
		if s.isWritten {
			writes = append(writes, s)
		} else if s.isRead {
			reads = append(reads, s)
		}
	}
	if tx.slots = slices.Concat(writes, reads); tx.err != nil || len(tx.slots)+len(tx.ranges) == 0 {
		return tx.err
	}
	r := &request{session: tx.client.session}
	// Without an operation ID, a node validates reads without storing the outcome.
	if len(writes) > 0 || len(tx.ranges) > 0 {
		r.writeCount = 1
	}
	err := tx.post(ctx, tx.slots, r)
	if s := tx.failedSlot(err); s != nil {
		identify(err, s.Table, s.key())
	} else {
		identify(err, tx.tableOfFailedRange(err), Key{})
		tx.blameInvalidItem(err)
	}
	return err
}

// blameInvalidItem replaces the index with which a node refers to an invalid item by its key.
func (tx *Tx) blameInvalidItem(err error) {
	var failure *Error
	if !errors.As(err, &failure) {
		return
	}
	if found := invalidItemForm.FindStringSubmatch(failure.Reason); found != nil {
		if i, _ := strconv.Atoi(found[1]); i < len(tx.slots) {
			failure.Reason = failure.Reason[len(found[0]):]
			tx.slots[i].blame(failure)
		}
	}
}

// failedSlot returns the slot that the error of a commit identifies, or nil.
func (tx *Tx) failedSlot(err error) *slot {
	var failure *Error
	if errors.As(err, &failure) && failure.Item != nil && 0 <= *failure.Item && *failure.Item < len(tx.slots) {
		return tx.slots[*failure.Item]
	}
	return nil
}

// tableOfFailedRange returns the table of the range that the error of a commit identifies, if any.
func (tx *Tx) tableOfFailedRange(err error) string {
	var failure *Error
	if errors.As(err, &failure) && failure.Item != nil {
		if i := *failure.Item - len(tx.slots); 0 <= i && i < len(tx.ranges) {
			return tx.ranges[i].Table
		}
	}
	return ""
}

// post sends the keys, which include all reads, and then the ranges.
func (tx *Tx) post(ctx context.Context, keys []*slot, r *request) error {
	r.method, r.target = http.MethodPost, "/v1/transactions"
	var items []any
	positions := map[slotKey]int{}
	for i, s := range keys {
		if items = append(items, s); tx.ranges != nil {
			positions[slotKey{s.Table, s.key()}] = i
		}
	}
	for _, read := range tx.ranges {
		read.IfOnly = make([]int, len(read.keys))
		for i, key := range read.keys {
			read.IfOnly[i] = positions[slotKey{read.Table, key}]
		}
		items = append(items, read)
	}
	return tx.client.sendJSON(ctx, r, map[string]any{"items": items})
}

// finalError returns the result of a transaction whose function has failed, or nil if the function
// must run again because its reads may not fit together.
func (tx *Tx) finalError(ctx context.Context, failed error) error {
	if tx.isOutdated {
		return nil
	}
	var ofCall *Error
	checks := tx.checks()
	if (len(checks) < 2 && tx.ranges == nil) || (errors.As(failed, &ofCall) && ofCall.Code != "not_found" && ofCall != tx.failedChange) {
		return failed
	}
	switch err := tx.post(ctx, checks, &request{}); {
	case hasCode(err, "condition_not_met") || hasCode(err, "transaction_conflict"):
		return nil
	case err != nil && tx.ranges != nil: // The function's error may be the result of a phantom.
		return err
	}
	return failed
}

// checks returns the items that require each key that was read to be unchanged.
func (tx *Tx) checks() (checks []*slot) {
	for _, s := range tx.slots {
		if s.isRead {
			checks = append(checks, &slot{Table: s.Table, keyJSON: s.keyJSON, condition: s.unchanged()})
		}
	}
	return checks
}

// confirm returns the error of a failed condition if all reads are still current, and a conflict
// if an item changed after it was read.
func (tx *Tx) confirm(ctx context.Context, failed error) error {
	var failure *Error
	errors.As(failed, &failure)
	changed, s := conflict("an item has changed"), tx.failedSlot(failed)
	isOfRange := s == nil && failure.Item != nil
	isOfRead := s != nil && s.isRead && s.Change == nil && s.IfFields == nil && failure.Cause != "duplicate" && failure.Cause != "size"
	if isOfRange || isOfRead {
		return changed
	}
	// The error reports only one item, whose write may have been computed from any of the reads.
	checks := tx.checks()
	if len(checks) == 0 && tx.ranges == nil {
		return failed
	}
	switch err := tx.post(ctx, checks, &request{}); {
	case err == nil:
		return failed
	case hasCode(err, "condition_not_met"):
		return changed
	default:
		return err
	}
}
