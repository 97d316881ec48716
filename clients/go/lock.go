package gamutdb

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// LockOptions control how a lock is acquired.
type LockOptions struct {
	// Lease is the time after which the lock of a failed holder is released. The default is 10 s.
	Lease time.Duration
	// Wait is the time to wait for the lock. The default is one minute; use NoWait for none.
	Wait time.Duration
	// Owner is the name that `gamut lock list` shows. The default is the host name and process ID.
	Owner string
}

// NoWait is the value of LockOptions.Wait that fails at once if the lock is held.
const NoWait time.Duration = -1

// waitMax is below the limit that nodes set for the wait of one request. Each attempt extends it.
const waitMax = 4 * time.Minute

const leaseMin = 500 * time.Millisecond

// A failover restarts every lease, so a release must outlast the outage that failed it.
const (
	releaseRetryMax = 5 * time.Minute
	releasePause    = 500 * time.Millisecond
)

// Lock is a held distributed lock, which is renewed in the background until it is released or lost.
type Lock struct {
	cluster    *cluster
	name, path string
	query      string
	claim      atomic.Pointer[string]
	released   sync.Once
	lease      time.Duration
	token      int64
	validUntil atomic.Pointer[time.Time]
	held       context.Context
	end        context.CancelCauseFunc
}

// FencedBy rejects a write if a later holder of the lock has written to the partition.
func FencedBy(lock *Lock) WriteOption { return FencedByToken(lock.name, lock.token) }

// FencedByToken is FencedBy for a token that another process holds.
func FencedByToken(lock string, token int64) WriteOption {
	return func(o *writeOptions) { o.FencedBy = fmt.Sprintf("%s:%d", lock, token) }
}

// Lock acquires a lock, which the caller must release. The context covers only the acquisition.
func (c *Client) Lock(ctx context.Context, name string, options LockOptions) (*Lock, error) {
	if failure := c.cluster.ended(ctx); failure != nil {
		return nil, failure
	}
	host, _ := os.Hostname()
	owner := strings.ToValidUTF8(cmp.Or(options.Owner, fmt.Sprintf("%s/%d", host, os.Getpid())), "?")
	l := &Lock{cluster: c.cluster, name: name, path: "/v1/locks/" + url.PathEscape(name)}
	// Proxies remove dot segments from a path, and nodes reject "..".
	if name == "." || strings.Contains("/"+name+"/", "/../") {
		l.path, l.query = "/v1/locks/"+base64URL(name), "?encoding=base64url"
	}
	l.lease = cmp.Or(options.Lease, 10*time.Second)
	l.held, l.end = context.WithCancelCause(context.WithoutCancel(ctx))
	c.cluster.locks.Store(l, nil)
	if err := l.acquire(ctx, owner, time.Now().Add(cmp.Or(options.Wait, time.Minute))); err != nil {
		if !errors.Is(err, ErrLockHeld) || options.Wait >= 0 { // Otherwise, it was never queued.
			l.release(ctx)
		}
		if ctx.Err() != nil {
			// The release may have overtaken the canceled request for the lock.
			time.AfterFunc(min(l.lease, c.cluster.attemptTimeout), func() { l.abandon(ctx) })
		}
		c.cluster.locks.Delete(l)
		return nil, err
	}
	go l.keep()
	return l, nil
}

func (l *Lock) acquire(ctx context.Context, owner string, waitUntil time.Time) error {
	for time.Since(waitUntil) < l.cluster.timeout() {
		validUntil, err := l.request(ctx, owner, waitUntil)
		if l.validUntil.Store(&validUntil); err == nil && l.IsHeld() {
			return nil
		}
		isWaiting := errors.Is(err, ErrLockHeld) && time.Until(waitUntil) > 10*time.Millisecond
		if err != nil && !hasCode(err, "claim_gone") && !isWaiting {
			return err
		}
		if isWaiting { // A node keeps a claim whose request was repeated.
			l.abandon(ctx)
		}
	}
	return unavailable("the lease of lock "+l.name+" expired", nil)
}

// Token returns the fencing token, which is higher than that of every earlier holder.
func (l *Lock) Token() int64 { return l.token }

// IsHeld reports whether the lease is still certain. Use FencedBy to protect writes.
func (l *Lock) IsHeld() bool { return l.held.Err() == nil && time.Now().Before(*l.validUntil.Load()) }

// Context returns a context that ends when the lock is released, or with the cause ErrLockLost.
func (l *Lock) Context() context.Context { return l.held }

// Release releases the lock, even if the context has ended, and returns ErrLockLost if it was lost
// before. If the cluster is unreachable, the client retries in the background.
func (l *Lock) Release(ctx context.Context) error {
	if !l.IsHeld() {
		l.end(ErrLockLost)
	}
	l.end(nil)
	l.release(ctx)
	if errors.Is(context.Cause(l.held), ErrLockLost) {
		return ErrLockLost
	}
	return nil
}

func (l *Lock) release(ctx context.Context) {
	l.released.Do(func() { l.abandon(ctx) })
	l.cluster.locks.Delete(l)
}

// revokeLocks signals the loss of each lock and then releases it, because the client is closed.
func (c *cluster) revokeLocks() {
	var releases sync.WaitGroup
	for each := range c.locks.Range {
		l := each.(*Lock)
		l.end(ErrLockLost)
		releases.Go(func() {
			l.release(context.Background())
		})
	}
	releases.Wait()
}

// request makes a new claim, and returns the time until which it holds the lock.
func (l *Lock) request(ctx context.Context, owner string, waitUntil time.Time) (time.Time, error) {
	random := make([]byte, 16)
	_, _ = rand.Read(random) // It never fails.
	claim := hex.EncodeToString(random)
	l.claim.Store(&claim)
	var sentAt time.Time
	r := &request{method: http.MethodPost, target: l.path + l.query, waitUntil: waitUntil, isUrgent: true}
	r.prepare = func() {
		sentAt = time.Now()
		r.body, _ = marshal(map[string]any{ // Valid strings and integers can always be encoded.
			"claim": claim, "owner": owner, "leaseMillis": l.lease.Milliseconds(),
			"waitMillis": min(r.wait(), waitMax).Milliseconds(),
		})
	}
	r.probe = func() { _, _ = l.extend(ctx, l.cluster.timeout()) } // Any response will do.
	if r.wait() > 0 {
		waiting, stop := context.WithCancel(ctx)
		defer stop()
		go l.keepPlace(waiting)
	}
	var held struct{ FencingToken, ValidMillis int64 }
	if err := l.cluster.call(ctx, r, &held); err != nil {
		return time.Time{}, err
	}
	l.token = held.FencingToken
	// The response may have been delayed, so its validity counts from the request.
	validUntil := sentAt.Add(time.Duration(held.ValidMillis) * time.Millisecond)
	if time.Until(validUntil) < l.lease/2 {
		return l.extend(ctx, l.lease)
	}
	return validUntil, nil
}

// keepPlace keeps the claim in the queue, in case the node that waits for it is frozen.
func (l *Lock) keepPlace(ctx context.Context) {
	for sleep(ctx, max(l.lease, leaseMin)/4) {
		_, _ = l.extend(ctx, l.lease) // A claim that still waits is renewed, with lock_held.
	}
}

// extend renews the claim, which guarantees seven eighths of the lease from when it was sent.
func (l *Lock) extend(ctx context.Context, timeout time.Duration) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var sentAt time.Time
	_, err := l.cluster.send(ctx, &request{
		method:         http.MethodPut,
		target:         l.path + "/" + *l.claim.Load() + l.query,
		isUrgent:       true,
		attemptTimeout: min(l.lease/8, l.cluster.attemptTimeout),
		prepare:        func() { sentAt = time.Now() },
	})
	return sentAt.Add(l.lease / 8 * 7), err
}

func (l *Lock) keep() {
	defer func() {
		if l.held.Err() == nil {
			l.end(ErrLockLost)
			if l.cluster.open.Err() == nil { // Otherwise, Close is about to release it.
				l.cluster.locks.Delete(l)
			}
		}
	}()
	for sleep(l.held, time.Until(*l.validUntil.Load())-l.lease/8*5) && l.IsHeld() {
		validUntil, err := l.extend(l.held, time.Until(*l.validUntil.Load()))
		// A lock that was reported as lost stays lost.
		if err != nil || !l.IsHeld() {
			return
		}
		l.validUntil.Store(&validUntil)
	}
}

func (l *Lock) abandon(ctx context.Context) {
	claim := l.claim.Load()
	if claim == nil {
		return
	}
	r := &request{method: http.MethodDelete, target: l.path + "/" + *claim + l.query, isUrgent: true, isRelease: true}
	r.timeout = min(l.lease, l.cluster.timeout())
	if _, err := l.cluster.send(context.WithoutCancel(ctx), r); errors.Is(err, ErrUnavailable) {
		go l.cluster.retryRelease(r.target, time.Now().Add(releaseRetryMax))
	}
}

// retryRelease retries a failed release until the deadline passes or the client is closed.
func (c *cluster) retryRelease(target string, deadline time.Time) {
	c.releaseRetries.Lock()
	defer c.releaseRetries.Unlock()
	for time.Now().Before(deadline) {
		_, err := c.send(c.open, &request{method: http.MethodDelete, target: target, isUrgent: true})
		if !errors.Is(err, ErrUnavailable) || !sleep(c.open, releasePause) {
			return
		}
	}
}
