package gamutdb

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
)

// A batch is divided into requests within these limits. The size is half of the limit for a body.
const (
	batchCountMax = 1000
	batchSizeMax  = 4 << 20
)

// Entry is a key with the value to store, as in Put.
type Entry struct {
	Key   Key
	Value any
}

// ReadResult is the result for one key of GetMany. Item is nil if Err is not.
type ReadResult struct {
	Item *Item
	Err  error
}

// WriteResult is the result for one entry of PutMany.
type WriteResult struct {
	Version string
	Err     error
}

type resultJSON struct {
	Error
	itemJSON
	Found bool
}

type batchResult struct {
	json *resultJSON
	err  error
}

// GetMany reads a batch of any size. Each key has its own result, whose error can match ErrNotFound.
func (t *Table) GetMany(ctx context.Context, keys []Key) ([]ReadResult, error) {
	encoded := make([]json.RawMessage, len(keys))
	for i, key := range keys {
		encoded[i], _ = marshal(key.json()) // Bytes can always be encoded.
	}
	found, err := t.readBatch(ctx, encoded)
	results := make([]ReadResult, len(found))
	for i, each := range found {
		switch {
		case each.err != nil:
			results[i].Err = each.err
		case each.json.Found:
			results[i].Item = each.json.item(keys[i])
		default:
			results[i].Err = notFound()
		}
	}
	return results, err
}

// readBatch requests values again that did not fit in a response, as long as that makes progress.
func (t *Table) readBatch(ctx context.Context, keys []json.RawMessage) ([]batchResult, error) {
	target := withQuery(t.path+"/batch/get", "level", t.level)
	results, err := t.batches(ctx, target, false, keys)
	for pending := len(keys); ; {
		var indexes []int
		var left []json.RawMessage
		for i, result := range results {
			if hasCode(result.err, "limit_exceeded") {
				indexes, left = append(indexes, i), append(left, keys[i])
			}
		}
		if len(left) == 0 || len(left) == pending {
			return results, err
		}
		pending = len(left)
		more, err := t.batches(ctx, target, false, left)
		for i, index := range indexes {
			if results[index].err = err; err == nil {
				results[index] = more[i]
			}
		}
	}
}

// PutMany writes a batch of any size, not atomically. Check the result of each entry. A large batch
// takes several requests, and the entries after a request that fails are not sent.
func (t *Table) PutMany(ctx context.Context, entries []Entry, options ...WriteOption) ([]WriteResult, error) {
	type entryJSON struct {
		keyJSON
		valueJSON
		writeOptions
	}
	encoded, shared := make([]json.RawMessage, len(entries)), applyOptions(options)
	if shared.fields != nil || shared.returning != "" {
		return nil, invalid("IfFields, ReturningOld and ReturningNew do not apply to a batch", nil)
	}
	for i, entry := range entries {
		value, err := encodeValue(entry.Value)
		if err == nil {
			encoded[i], err = marshal(entryJSON{entry.Key.json(), value, shared})
		}
		if err != nil {
			return nil, err
		}
	}
	outcomes, err := t.batches(ctx, t.path+"/batch/put", true, encoded)
	results := make([]WriteResult, len(outcomes))
	for i, each := range outcomes {
		if results[i].Err = each.err; each.err == nil {
			results[i].Version = each.json.Version
		}
		identify(each.err, t.name, entries[i].Key)
	}
	return results, err
}

// batches sends entries in order, in as many requests as the limits require. It returns an error
// only if no entry has a result.
func (t *Table) batches(ctx context.Context, target string, isWrite bool, entries []json.RawMessage) (results []batchResult, _ error) {
	if failure := t.client.cluster.ended(ctx); failure != nil {
		return nil, failure
	}
	for len(results) < len(entries) {
		body, count := batchBody(isWrite, entries[len(results):])
		r := t.request(http.MethodPost, target, body)
		if isWrite {
			r.writeCount = count
		}
		found, err := t.batch(ctx, r, count)
		if err != nil && len(results) == 0 {
			return nil, err
		}
		if results = append(results, found...); err != nil {
			results = append(results, slices.Repeat([]batchResult{{err: err}}, count)...)
			unsent := unavailable("not sent after a failure: "+reasonOf(err), errors.Unwrap(err))
			results = append(results, slices.Repeat([]batchResult{{err: unsent}}, len(entries)-len(results))...)
		}
	}
	return results, nil
}

// batchBody returns a body with as many of the first entries as fit in a request, and their count.
func batchBody(isWrite bool, entries []json.RawMessage) (body []byte, count int) {
	if body = []byte(`{"keys":[`); isWrite {
		body = []byte(`{"items":[`)
	}
	for _, entry := range entries {
		if count == batchCountMax || (count > 0 && len(body)+len(entry) > batchSizeMax) {
			break
		}
		body, count = append(append(body, entry...), ','), count+1
	}
	return append(body[:len(body)-1], "]}"...), count
}

// batch repeats a request until each item has a conclusive result, and keeps the first of them.
func (t *Table) batch(ctx context.Context, r *request, count int) (results []batchResult, err error) {
	settled := map[int]batchResult{}
	r.check = func(received *response, isLost bool) (again *Error) {
		var page struct{ Results []*resultJSON }
		if err := json.Unmarshal(received.body, &page); err != nil || len(page.Results) != count {
			return unknown("invalid response to a batch", err)
		}
		for i, result := range page.Results {
			_, isSettled := settled[i]
			switch {
			case isSettled:
			case result.Outcome == "done":
				settled[i] = batchResult{json: result}
			case !result.isRetryable():
				settled[i] = batchResult{err: result.final(isLost)}
			case again == nil || !again.isUnknown():
				again = &result.Error
			}
		}
		return again
	}
	if _, err = t.client.cluster.send(ctx, r); err != nil && len(settled) == 0 {
		return nil, err
	}
	for i := range count {
		result, isSettled := settled[i]
		if !isSettled {
			result.err = err
		}
		results = append(results, result)
	}
	return results, nil
}
