package gamutdb

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptrace"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"
)

const (
	// grace is the time for a node's own timeout response to arrive.
	grace      = 250 * time.Millisecond
	attemptMax = 5 * time.Minute
	// slow is the time without a response after which a canceled call suspects a frozen node.
	slow = 50 * time.Millisecond
	// silence is about the longest wait of an attempt, because a node that delays its response on
	// purpose cannot be told from a frozen one.
	silence = 5 * time.Second
	// lastWait is not interrupted: a node releases a claim at the end of its wait, which must not
	// coincide with the next attempt.
	lastWait = silence + 2*time.Second
	// A replaced token is invalid a moment before its file is written, so the credentials are read
	// again up to reloadsMax times, after pauses that grow by reloadPause.
	reloadsMax  = 4
	reloadPause = 250 * time.Millisecond
	// callsMax limits the calls in progress, each of which occupies a connection. Further calls wait.
	callsMax = 128
	// A commit with ranges or index rows prepares several times, all within one attempt.
	roundTripsPerAttempt = 20
	roundTripsPerGet     = 5
	roundTripsPerCall    = 20
)

// cluster is the state that the operations of one client share.
type cluster struct {
	config          Config
	bases           []string
	transport       *http.Transport
	credentials     atomic.Pointer[credentials]
	attemptTimeout  time.Duration
	nodes           *nodes
	site            site
	functions       transactionFunctions
	roundTripMillis atomic.Int64
	id              atomic.Pointer[clientID]
	// locks has a key for each *Lock that is held or awaited.
	locks           sync.Map
	granting, calls chan struct{}
	// releaseRetries makes the retries of failed lock releases run one at a time.
	releaseRetries sync.Mutex
	// open ends when the client is closed.
	open  context.Context
	close context.CancelFunc
}

type request struct {
	method, target string
	header         http.Header
	body           []byte
	session        *session
	// isUrgent exempts a request from callsMax: it is long-running, or other calls depend on it.
	isUrgent bool
	// isRelease marks the release of a lock, which a closed client still sends.
	isRelease bool
	// isDirect marks a read or write of items that is not part of a transaction.
	isDirect bool
	// startsJob makes status 202 a success. For any other request, only a proxy returns it.
	startsJob bool
	// hasEffect marks a write that has no operation ID.
	hasEffect bool
	// isUnrepeatable ends a write once an attempt may have been applied. The response is then
	// returned together with the error.
	isUnrepeatable bool
	// tolerated is an error code that counts as success, because an earlier attempt can cause it.
	tolerated string
	// writeCount is the number of items that the request writes, each with an operation ID.
	writeCount              int
	id                      *clientID
	numberedAt              time.Time
	timeout, attemptTimeout time.Duration
	// waitUntil is the time until which the node may deliberately delay its response.
	waitUntil time.Time
	// probe finds a responsive node, after a wait was interrupted because its node may be frozen.
	probe func()
	// prepare updates the request before each attempt.
	prepare func()
	// check finds failures in a successful response, given whether an earlier response was lost.
	check func(r *response, isLost bool) *Error
}

func (r *request) isWrite() bool { return r.writeCount > 0 || r.hasEffect }

// roundTripCount returns the number of round trips by which the attempt timeout grows.
func (r *request) roundTripCount() int64 {
	if r.method == http.MethodGet {
		return roundTripsPerGet
	}
	return roundTripsPerAttempt
}

// roundTrips returns the time of count round trips between the most distant nodes.
func (c *cluster) roundTrips(count int64) time.Duration {
	return time.Duration(count*c.roundTripMillis.Load()) * time.Millisecond
}

// timeout returns the time for a call whose context has no deadline.
func (c *cluster) timeout() time.Duration {
	return cmp.Or(c.config.Timeout, 10*time.Second+c.roundTrips(roundTripsPerCall))
}

// deadline returns when a call must end. The default grows once a node has reported its distance.
func (c *cluster) deadline(ctx context.Context, r *request, start time.Time) time.Time {
	deadline, hasDeadline := ctx.Deadline()
	if own := start.Add(cmp.Or(r.timeout, c.timeout())); !hasDeadline || (r.timeout != 0 && own.Before(deadline)) {
		deadline = own
	}
	// The client ID must outlive the retries.
	if r.id != nil && r.numberedAt.Add(attemptMax).Before(deadline) {
		return r.numberedAt.Add(attemptMax)
	}
	return deadline
}

// ended returns an error if the client is closed or the context has ended.
func (c *cluster) ended(ctx context.Context) *Error {
	if c.open.Err() != nil {
		return invalid("the client is closed", nil)
	}
	if err := ctx.Err(); err != nil {
		return unavailable(err.Error(), errors.Join(err, context.Cause(ctx)))
	}
	return nil
}

// whileOpen returns a context that also ends when the client is closed.
func (c *cluster) whileOpen(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(c.open, cancel)
	return ctx, func() { stop(); cancel() }
}

// call sends a request and decodes its JSON response.
func (c *cluster) call(ctx context.Context, r *request, result any) error {
	received, err := c.send(ctx, r)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(received.body, result); err != nil {
		return unknown("invalid response: "+err.Error(), err).final(r.isWrite())
	}
	return nil
}

// send executes a request. A write gets an operation ID, so that it is applied once.
func (c *cluster) send(ctx context.Context, r *request) (*response, error) {
	if r.isDirect {
		if err := c.checkBypass(ctx); err != nil {
			return nil, err
		}
	}
	if r.session != nil {
		if err := enter(ctx, r.session.turn); err != nil {
			return nil, err
		}
		defer func() { <-r.session.turn }()
	}
	if !r.isUrgent {
		if err := enter(ctx, c.calls); err != nil {
			return nil, err
		}
		defer func() { <-c.calls }()
	}
	start := time.Now().Add(r.wait())
	if r.header == nil {
		r.header = make(http.Header, 4)
	}
	if r.writeCount > 0 {
		id, first, err := c.number(ctx, r.writeCount, c.deadline(ctx, r, start))
		if err != nil {
			return nil, err
		}
		defer id.finish(first)
		r.id, r.numberedAt = id, time.Now()
		r.header["Gamut-Operation-Id"] = []string{id.text + "." + strconv.FormatInt(first, 10)}
		c.site.confine(r.header)
	}
	return c.retry(ctx, r, start)
}

func (r *request) wait() time.Duration {
	if r.waitUntil.IsZero() {
		return 0
	}
	return max(0, time.Until(r.waitUntil))
}

// retry sends a request to one node after another until it has a conclusive response.
func (c *cluster) retry(ctx context.Context, r *request, start time.Time) (*response, error) {
	deadline := c.deadline(ctx, r, start)
	limit := r.attemptTimeout
	node, isLost, failures, reloads := c.nodes.preferred(), false, 0, 0
	// effectiveAt is when the first attempt was sent that may have been applied, also in part.
	var effectiveAt time.Time
	// origin is the node of that attempt, if its connection broke. It may still accept the site token.
	origin := -1
	untrusted := map[int]bool{}
	tried := round{tried: make([]bool, len(c.bases))}
	// Closing the client ends neither a release nor the current attempt of a write.
	pauseCtx, cancel := c.whileOpen(ctx)
	defer cancel()
	if r.isRelease {
		pauseCtx = ctx
	} else if !r.isWrite() {
		ctx = pauseCtx
	}
	for {
		now := time.Now()
		if failure := c.ended(ctx); failure != nil && !r.isRelease {
			return nil, failure.final(isLost)
		}
		if r.attemptTimeout == 0 {
			limit = max(limit, c.attemptTimeout+c.roundTrips(r.roundTripCount()))
		}
		budget, wait := min(limit, deadline.Sub(now), attemptMax), r.wait()
		var age time.Duration
		if !effectiveAt.IsZero() {
			age = max(1, now.Sub(effectiveAt))
		}
		c.prepare(r, budget, age)
		timeout, isProbed := wait+budget+grace, r.probe != nil && wait > lastWait
		if isProbed {
			timeout = silence
		}
		targets, isPing := []int{node}, false
		if c.nodes.mayBeFrozen(node) {
			targets = tried.candidates(node)
			isPing = len(targets) > 1 || (r.isWrite() && !isLost)
		}
		var received *response
		var failure *Error
		if isPing {
			node, received, failure = c.ping(ctx, targets, timeout)
		} else {
			received, failure = c.attempt(ctx, c.bases[node], r, timeout)
		}
		if received != nil {
			c.nodes.responded(node)
		}
		isMisplaced := !isPing && received != nil && c.site.record(r, received)
		if isMisplaced {
			r.header = r.header.Clone()
			if origin >= 0 {
				node, origin = origin, -1
			} else {
				delete(r.header, siteHeader)
			}
		}
		if isMisplaced || (isPing && received != nil) {
			if time.Now().Before(deadline) {
				continue
			}
			return nil, unavailable("timed out", context.DeadlineExceeded).final(isLost)
		}
		if c.open.Err() != nil && !r.isWrite() && !r.isRelease {
			return nil, c.ended(ctx)
		}
		if failure == nil && r.check != nil {
			failure = r.check(received, isLost)
		}
		if failure == nil || (r.tolerated != "" && failure.Code == r.tolerated) {
			return received, nil
		}
		deadline = c.deadline(ctx, r, start)
		// The transport may still be reading the header of this attempt.
		r.header = r.header.Clone()
		if isProbed && received == nil && time.Since(now) >= silence && ctx.Err() == nil {
			if r.probe(); time.Now().Before(deadline) {
				node = c.nodes.preferred()
				continue
			}
		}
		if received == nil && errors.Is(failure.wrapped, context.DeadlineExceeded) && time.Since(now) >= wait+slow {
			c.transport.CloseIdleConnections() // They may be dead too.
		}
		failures++
		isTimeout := received == nil && time.Since(now) >= timeout/10*9
		tried.failed(targets, isTimeout)
		isLost = isLost || (!isPing && r.isWrite() && failure.isUnknown())
		slog.DebugContext(ctx, "gamut: an attempt failed", "method", r.method, "node", c.bases[node], "code", failure.Code)
		if isLost && effectiveAt.IsZero() && received == nil && !isTimeout {
			origin = node
		}
		if isLost || (received != nil && received.status == http.StatusOK) {
			effectiveAt = cmp.Or(effectiveAt, now)
		}
		if _, ok := errors.AsType[*tls.CertificateVerificationError](failure.wrapped); ok {
			untrusted[node] = true
		}
		if len(untrusted) == len(c.bases) {
			failure.Code, failure.Advice = "untrusted_certificate", "check ca.crt"
		}
		isReloaded := failure.Code == "unauthenticated" && c.config.Credentials != "" && reloads < reloadsMax
		isRetried := failure.isRetryable() || isReloaded
		if r.id != nil && failure.isClientIDExpired() {
			c.id.CompareAndSwap(r.id, nil) // A clock has jumped.
			isRetried = false
		}
		isCanceled := errors.Is(ctx.Err(), context.Canceled)
		if isCanceled && received == nil && time.Since(now) >= wait+slow && c.nodes.preferred() == node {
			c.nodes.leave(node, true)
		}
		if !isRetried {
			return nil, failure.final(isLost)
		}
		if isCanceled {
			return nil, c.ended(ctx).final(isLost)
		}
		node = c.nodes.leave(node, received == nil)
		if isLost && r.isUnrepeatable {
			if !time.Now().Before(deadline) {
				failure.wrapped = errors.Join(failure.wrapped, context.DeadlineExceeded)
			}
			return received, failure.final(isLost)
		}
		if time.Since(now) >= wait+budget/10*9 {
			limit = min(2*limit, attemptMax)
		}
		pause := jitter(received.retryAfter(http.StatusTooManyRequests))
		if isReloaded {
			pause = time.Duration(reloads) * reloadPause
			reloads++
		} else if failures >= len(c.bases) {
			pause += backoff(failures)
			if failure.isUnknown() {
				// A proxy's estimate of an outage must leave time for another attempt.
				pause += min(received.retryAfter(http.StatusServiceUnavailable), time.Until(deadline)/2)
			}
		}
		if time.Until(deadline) <= pause || (!sleep(pauseCtx, pause) && c.open.Err() == nil) {
			failure.wrapped = errors.Join(failure.wrapped, cmp.Or(ctx.Err(), context.DeadlineExceeded))
			return nil, failure.final(isLost)
		}
		if isReloaded {
			c.refreshCredentials()
		}
	}
}

func (c *cluster) prepare(r *request, budget, age time.Duration) {
	if r.prepare != nil {
		r.prepare()
	}
	r.header["Accept-Encoding"] = []string{"identity"}
	r.header["Cache-Control"] = []string{"no-transform"}
	r.header["Gamut-Timeout-Millis"] = []string{millis(max(budget, time.Millisecond))}
	if r.writeCount > 0 {
		r.header["Gamut-Lowest-Unfinished"] = []string{strconv.FormatInt(r.id.lowestUnfinished(), 10)}
		r.header["Gamut-Attempt-Age-Millis"] = []string{millis(age)}
	}
	if r.session != nil {
		r.header["Gamut-Session"] = []string{r.session.token.Load().(string)}
	}
	if token := c.credentials.Load().token; token != "" {
		r.header["Authorization"] = []string{"Bearer " + token}
	}
}

// attempt sends a request once. The transport repeats a write only if it has sent none of it.
func (c *cluster) attempt(ctx context.Context, base string, r *request, timeout time.Duration) (*response, *Error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var wasSent atomic.Bool
	if r.isWrite() {
		trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { wasSent.Store(true) }}
		ctx = httptrace.WithClientTrace(ctx, trace)
	}
	sent, err := http.NewRequestWithContext(ctx, r.method, base+r.target, bytes.NewReader(r.body))
	if err != nil {
		return nil, invalid(err.Error(), err)
	}
	sent.Header = r.header
	received, err := c.roundTrip(sent)
	switch {
	case err != nil && hasControlCharacter(r.header):
		return nil, invalid("a token, version or context contains a control character", nil)
	case err != nil && strings.Contains(err.Error(), "malformed HTTP"):
		return nil, unknown(fmt.Sprintf("%s: %v; check that it is a node's HTTP port", base, err), err)
	case err != nil && wasSent.Load():
		return nil, unknown(fmt.Sprintf("no response from %s: %v", base, err), err)
	case err != nil:
		return nil, unavailable(fmt.Sprintf("no response from %s: %v", base, err), err)
	}
	if values := received.header["Gamut-Round-Trip-Millis"]; len(values) > 0 {
		roundTrip, _ := strconv.ParseUint(values[0], 10, 16)
		c.roundTripMillis.Store(int64(roundTrip))
	}
	if token := received.header["Gamut-Session"]; r.session != nil && len(token) > 0 {
		r.session.token.Store(token[0])
	}
	if r.startsJob && received.status == http.StatusAccepted {
		received.status = http.StatusOK
	}
	return received, received.failure(base, sent.URL)
}

func (c *cluster) roundTrip(sent *http.Request) (*response, error) {
	received, err := c.transport.RoundTrip(sent)
	if err != nil {
		return nil, err
	}
	defer func() { _ = received.Body.Close() }()
	return readResponse(received)
}

func hasControlCharacter(header http.Header) bool {
	for _, values := range header {
		if strings.ContainsFunc(values[0], unicode.IsControl) {
			return true
		}
	}
	return false
}

func backoff(failures int) time.Duration {
	return jitter(min(500*time.Millisecond, 5*time.Millisecond<<min(failures, 10)))
}

func jitter(d time.Duration) time.Duration { return d/2 + rand.N(d/2+1) }

// millis formats a duration as milliseconds, rounded up.
func millis(d time.Duration) string {
	return strconv.FormatInt((d + time.Millisecond - 1).Milliseconds(), 10)
}

// sleep reports whether the time has passed before the context ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// enter takes a slot of a channel.
func enter(ctx context.Context, turn chan struct{}) error {
	select {
	case turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return unavailable("not sent: "+ctx.Err().Error(), ctx.Err())
	}
}
