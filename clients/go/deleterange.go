package gamutdb

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
)

// DeleteRange deletes the items of a range page by page, not atomically, and returns their number.
// To delete all items, specify All instead of the zero Range. The token is empty, or the
// Error.ResumeToken of an earlier call with the same range. An empty Start, End or sort key prefix
// does not restrict the range, so check one that comes from a variable.
//
// If the error matches ErrUnknownOutcome, the deletion is incomplete, and the number is a lower
// bound. It is safe to resume or repeat it.
func (t *Table) DeleteRange(ctx context.Context, keys Range, token string) (int64, error) {
	return t.all().DeleteRange(ctx, keys, token)
}

// DeleteRange is Table.DeleteRange for the items that satisfy Where.
func (s Selection) DeleteRange(ctx context.Context, keys Range, token string) (total int64, _ error) {
	if s.isDescending || s.fields != nil {
		return 0, invalid("Descending and Select do not apply to DeleteRange", nil)
	}
	if err := keys.checkDeleted(); err != nil {
		return 0, err
	}
	query, err := s.parameters(s.table.scanSource(keys))
	if err != nil {
		return 0, err
	}
	if keys.isAll {
		query = append(query, "all", "true")
	}
	for {
		page, err := s.table.deletePage(ctx, append(query, "token", token))
		total += page.Deleted
		if errors.Is(err, ErrRejected) && total == 0 {
			return 0, err
		}
		if err != nil {
			reason := fmt.Sprintf("the range delete stopped after at least %d items: %s", total, reasonOf(err))
			failure := unknown(reason, errors.Unwrap(err))
			failure.ResumeToken = cmp.Or(page.Token, token)
			return total, failure
		}
		if token = page.Token; token == "" {
			return total, nil
		}
	}
}

type deletedJSON struct {
	Deleted int64
	Token   string
}

// deletePage also returns the progress that an error reports.
func (t *Table) deletePage(ctx context.Context, query []string) (page deletedJSON, _ error) {
	r := t.request(http.MethodPost, withQuery(t.path+"/delete-range", query...), nil)
	// The request has no operation ID, so a second attempt would miscount.
	r.hasEffect, r.isUnrepeatable, r.attemptTimeout = true, true, t.client.cluster.timeout()
	received, err := t.client.cluster.send(ctx, r)
	if received != nil {
		if syntax := json.Unmarshal(received.body, &page); syntax != nil && err == nil {
			err = unknown("invalid response: "+syntax.Error(), syntax)
		}
	}
	return page, err
}
