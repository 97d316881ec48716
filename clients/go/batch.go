package gamutdb

import (
	"context"
	"encoding/json"
	"net/http"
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

// GetMany reads a batch. Each key has its own result, whose error can match ErrNotFound.
func (t *Table) GetMany(ctx context.Context, keys []Key) ([]ReadResult, error) {
	encoded := make([]keyJSON, len(keys))
	for i, key := range keys {
		encoded[i] = key.json()
	}
	r := t.request(http.MethodPost, withQuery(t.path+"/batch/get", "level", t.level), nil)
	found, err := t.batch(ctx, r, map[string]any{"keys": encoded}, len(keys))
	results := make([]ReadResult, len(found))
	for i, each := range found {
		switch {
		case each.err != nil:
			results[i].Err = each.err
		case each.json.Found:
			results[i].Item = each.json.item(keys[i])
		default:
			results[i].Err = &Error{Outcome: "refused", Code: "not_found", Reason: "the item does not exist"}
		}
	}
	return results, err
}

// PutMany writes a batch, not atomically. Check the result of each entry.
func (t *Table) PutMany(ctx context.Context, entries []Entry, options ...WriteOption) ([]WriteResult, error) {
	type entryJSON struct {
		keyJSON
		valueJSON
		writeOptions
	}
	encoded, shared := make([]entryJSON, len(entries)), applyOptions(options)
	for i, entry := range entries {
		value, err := encodeValue(entry.Value)
		if err != nil {
			return nil, err
		}
		encoded[i] = entryJSON{entry.Key.json(), value, shared}
	}
	r := t.request(http.MethodPost, t.path+"/batch/put", nil)
	r.writeCount = len(entries)
	outcomes, err := t.batch(ctx, r, map[string]any{"items": encoded}, len(entries))
	results := make([]WriteResult, len(outcomes))
	for i, each := range outcomes {
		if results[i].Err = each.err; each.err == nil {
			results[i].Version = each.json.Version
		}
	}
	return results, err
}

// batch repeats a request until each item has a conclusive result, and keeps the first of them.
func (t *Table) batch(ctx context.Context, r *request, body any, count int) (results []batchResult, err error) {
	if r.body, err = marshal(body); err != nil {
		return nil, err
	}
	if failure := t.client.cluster.ended(ctx); failure != nil {
		return nil, failure
	}
	if count == 0 {
		return nil, nil
	}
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
