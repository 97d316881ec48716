package gamutdb

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"net/http"
	"time"
)

// The positions that are valid in every change feed.
const (
	Start = "start"
	Now   = "now"
)

// ChangeEvent is a change to one item.
type ChangeEvent struct {
	Key Key
	// Before is nil if the item was created, or if BeforeOmitted is set. After is nil if the item
	// was deleted or has expired.
	Before, After *Item
	Version       string
	Time          time.Time
	// Position is where to resume after this change.
	Position string
	// BeforeOmitted reports that the feed did not store the old value, so it is unknown whether the
	// item existed.
	BeforeOmitted bool
}

// ChangePage contains changes in feed order. The reader has caught up if there are none.
type ChangePage struct {
	Changes  []ChangeEvent
	Position string
}

// ReadChanges returns the changes after Start, Now or a position, and waits up to wait for one.
func (t *Table) ReadChanges(ctx context.Context, from string, wait time.Duration) (ChangePage, error) {
	for wait = min(wait, time.Minute); wait > silence && from != Now; wait -= silence {
		page, err := t.pollChanges(ctx, from, "", silence, 0)
		if err != nil || len(page.Changes) > 0 {
			return page, err
		}
		from = page.Position
	}
	return t.pollChanges(ctx, from, "", wait, 0)
}

// pollChanges sends one request, for all partitions unless it is given the number of one. A nonzero
// timeout applies even if the context has a deadline.
func (t *Table) pollChanges(ctx context.Context, from, partition string, wait, timeout time.Duration) (ChangePage, error) {
	switch from {
	case "":
		return ChangePage{}, invalid("specify Start, Now or a position", nil)
	case Now:
		// A retry would skip the changes that were made during the lost attempt.
		wait = 0
	}
	target := withQuery(t.path+"/changes", "from", from, "partition", partition, "waitMillis", millis(wait), "allowOmittedBefore", "true")
	var found struct {
		Changes []struct {
			keyJSON
			Before, After     *itemJSON
			BeforeOmitted     bool
			Version, Position string
			Time              time.Time
		}
		Position string
	}
	r := &request{method: http.MethodGet, target: target, waitUntil: time.Now().Add(wait), timeout: timeout, isUrgent: true}
	if err := t.client.cluster.call(ctx, r, &found); err != nil {
		return ChangePage{}, err
	}
	page := ChangePage{Position: found.Position}
	for _, c := range found.Changes {
		key := c.key()
		page.Changes = append(page.Changes, ChangeEvent{key, c.Before.item(key), c.After.item(key), c.Version, c.Time, c.Position, c.BeforeOmitted})
	}
	return page, nil
}

// Changes follows the change feed until the context ends or an error occurs. Once it has a
// position, it waits through outages. Now is the time at which the iteration begins.
func (t *Table) Changes(ctx context.Context, from string) iter.Seq2[ChangeEvent, error] {
	return func(yield func(ChangeEvent, error) bool) {
		for position := from; ; {
			page, err := t.pollChanges(ctx, position, "", silence, t.client.cluster.timeout())
			if errors.Is(err, ErrUnavailable) && position != Start && position != Now && sleep(ctx, 500*time.Millisecond) {
				slog.WarnContext(ctx, "gamut: cannot read the change feed, retrying", "table", t.name, "error", err)
				continue
			}
			if err != nil {
				yield(ChangeEvent{}, errors.Join(err, ctx.Err()))
				return
			}
			for _, change := range page.Changes {
				if failure := t.client.cluster.ended(ctx); failure != nil {
					yield(ChangeEvent{}, failure)
					return
				}
				if !yield(change, nil) {
					return
				}
			}
			position = page.Position
		}
	}
}
