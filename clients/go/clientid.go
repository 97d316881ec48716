package gamutdb

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	clientIDLifetime = time.Hour
	// spreadRenewed ends a client ID whose lowest unfinished write is stuck, because partitions keep
	// every outcome after that write.
	spreadRenewed = 16_384
	// spreadMax makes further writes wait for the next ID. It is half of what a partition keeps for
	// one client.
	spreadMax    = 32_768
	pollInterval = 5 * time.Millisecond
	noClientID   = "writes need a client ID, and no node granted one"
)

// clientID is a client ID with the numbers of its writes that may still be retried.
type clientID struct {
	text string
	// These are wall clock seconds, which also advance while the machine is suspended.
	renewAt, usableUntil int64

	mutex      sync.Mutex
	renewedAt  time.Time
	next       int64
	unfinished []int64
}

// begin returns the first of count new numbers, or 0 if the ID has no room for them. It also reports
// whether the caller must request the next ID.
func (id *clientID) begin(count int) (first int64, startsRenewal bool) {
	id.mutex.Lock()
	defer id.mutex.Unlock()
	var spread int64
	if len(id.unfinished) > 0 {
		spread = id.next - id.unfinished[0]
	}
	pause := time.Second
	if spread < spreadMax {
		first, pause = id.next, 30*time.Second
		id.next += int64(count)
		id.unfinished = append(id.unfinished, first)
	}
	now := time.Now()
	if (spread > spreadRenewed || now.Unix() > id.renewAt) && now.Sub(id.renewedAt) >= pause {
		id.renewedAt, startsRenewal = now, true
	}
	return first, startsRenewal
}

func (id *clientID) lowestUnfinished() int64 {
	id.mutex.Lock()
	defer id.mutex.Unlock()
	return id.unfinished[0]
}

func (id *clientID) finish(first int64) {
	id.mutex.Lock()
	defer id.mutex.Unlock()
	i, _ := slices.BinarySearch(id.unfinished, first)
	id.unfinished = slices.Delete(id.unfinished, i, i+1)
}

// number waits for a client ID with room, and returns it with the first of count numbers.
func (c *cluster) number(ctx context.Context, count int, deadline time.Time) (*clientID, int64, error) {
	for {
		if failure := c.ended(ctx); failure != nil {
			return nil, 0, failure
		}
		id, err := c.clientID(ctx, deadline)
		if failure := new(Error); errors.Is(err, ErrUnavailable) && errors.As(err, &failure) {
			failure.Reason = "not sent: " + strings.TrimPrefix(failure.Reason, "not sent: ") + " (" + noClientID + ")"
		}
		if err != nil {
			return nil, 0, err
		}
		first, startsRenewal := id.begin(count)
		if startsRenewal {
			// If this fails, leaderless tables remain writable with the current ID.
			go func() { _, _ = c.grant(context.Background()) }()
		}
		if first != 0 {
			return id, first, nil
		}
		if time.Now().After(deadline) || !sleep(ctx, pollInterval) {
			reason := "not sent: too many writes are unfinished, and no new client ID arrived"
			return nil, 0, unavailable(reason, cmp.Or(ctx.Err(), context.DeadlineExceeded))
		}
	}
}

func (c *cluster) usableID() *clientID {
	if id := c.id.Load(); id != nil && time.Now().Unix() < id.usableUntil {
		return id
	}
	return nil
}

func (c *cluster) clientID(ctx context.Context, deadline time.Time) (*clientID, error) {
	if id := c.usableID(); id != nil {
		return id, nil
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if err := enter(ctx, c.granting); err != nil {
		return nil, err
	}
	defer func() { <-c.granting }()
	if id := c.usableID(); id != nil {
		return id, nil
	}
	return c.grant(ctx)
}

func (c *cluster) grant(ctx context.Context) (*clientID, error) {
	requestedAt := time.Now()
	target := "/v1/clients?lifetimeMillis=" + millis(clientIDLifetime)
	var granted struct{ Client string }
	if err := c.call(ctx, &request{method: http.MethodPost, target: target, isUrgent: true}, &granted); err != nil {
		return nil, err
	}
	id := &clientID{
		text:        granted.Client,
		renewAt:     requestedAt.Add(clientIDLifetime / 2).Unix(),
		usableUntil: requestedAt.Add(clientIDLifetime / 10 * 9).Unix(),
		next:        1,
	}
	c.id.Store(id)
	return id, nil
}
