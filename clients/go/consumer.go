package gamutdb

// A process owns a partition while it holds the lock consumer/NAME/TABLE/NUMBER. It waits for every
// lock that it does not hold, so the holders and waiters of these locks are the members of the group.

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	saveInterval    = 500 * time.Millisecond
	balanceInterval = 2 * time.Second
	failurePauseMin = 100 * time.Millisecond
	failurePauseMax = 30 * time.Second
	deferredMax     = 10_000
)

var errGenerationOver = errors.New("the generation has been read to its end")

// ConsumerOptions control a consumer.
type ConsumerOptions struct {
	// Start applies if no position is saved. It is Start, which is the default, Now or a position.
	Start string
	// Lease is the time after which another process replaces a failed one. The default is 10 s.
	Lease time.Duration
}

// ChangeHandler processes one change. lock is that of the change's partition, for use with FencedBy.
// The context ends when the consumer stops or this process loses the partition.
type ChangeHandler func(ctx context.Context, change ChangeEvent, lock *Lock) error

// Consumer reads change feeds, and saves its positions in the table "consumers". The processes that
// run a consumer with the same name divide the partitions among them, whatever their language.
type Consumer struct {
	client  *Client
	name    string
	options ConsumerOptions
}

// Consumer returns a handle for a consumer. Its requests are not part of a session.
func (c *Client) Consumer(name string, options ConsumerOptions) *Consumer {
	return &Consumer{&Client{cluster: c.cluster}, name, options}
}

func (c *Consumer) positions(table *Table) positions {
	return positions{c.name, c.client.Table(table.name), c.client.Table(positionsTable)}
}

// Run calls handle at least once for each change to a table: in order for each partition, and
// concurrently for different partitions. If handle returns an error, it is logged and the change is
// retried. After ErrSiblings, the consumer continues instead, but saves no later position until it
// has handled a later change to that key. A panic in handle is never intercepted.
//
// Run waits through outages and follows online migrations. When the context ends, it waits for the
// handlers, saves the positions and returns nil. It returns an error that a retry cannot resolve,
// such as ErrChangesGone.
func (c *Consumer) Run(ctx context.Context, table *Table, handle ChangeHandler) error {
	if c.name == "" {
		return invalid("the name of a consumer must not be empty", nil)
	}
	saved, start, isReported := c.positions(table), cmp.Or(c.options.Start, Start), false
	log := slog.With("consumer", c.name, "table", table.name)
	for ctx.Err() == nil {
		var next stage
		err := saved.open(ctx)
		if err == nil {
			next, err = saved.stage(ctx, start)
		}
		if err == nil && next.partitionCount == 0 {
			start = startOf(next.generation) // Every change is still in the future.
		} else if err == nil {
			member := &groupMember{Consumer: c, saved: saved, stage: next, handle: handle, log: log}
			err, isReported = member.run(ctx), false
		}
		if err != nil && !isTransient(err) {
			return err
		}
		if err != nil && !isReported && ctx.Err() == nil {
			log.WarnContext(ctx, "gamut: the consumer is waiting for the cluster", "error", err)
			isReported = true
		}
		sleep(ctx, 250*time.Millisecond)
	}
	return nil
}

// Restart replaces the saved positions for a table by Start, Now or a position. Stop all processes
// of the consumer first, because they would overwrite the positions.
func (c *Consumer) Restart(ctx context.Context, table *Table, position string) error {
	if c.name == "" {
		return invalid("the name of a consumer must not be empty", nil)
	}
	return c.positions(table).restart(ctx, position)
}

func isTransient(err error) bool {
	var failure *Error
	return errors.As(err, &failure) &&
		(failure.isRetryable() || slices.Contains([]string{"read_only", "fenced", "lock_held", "claim_gone"}, failure.Code))
}

// groupMember is the work of one process on one generation of a table.
type groupMember struct {
	*Consumer
	saved  positions
	stage  stage
	handle ChangeHandler
	log    *slog.Logger
	owner  string
	end    context.CancelFunc

	mutex sync.Mutex
	// owned has the function that gives up each partition that this process reads.
	owned   map[int]context.CancelFunc
	failure error
}

func (m *groupMember) lockPrefix() string {
	return "consumer/" + m.name + "/" + m.saved.feed.name + "/"
}

// run returns nil when the context has ended or the generation has been read.
func (m *groupMember) run(ctx context.Context) error {
	ctx, m.end = context.WithCancel(ctx)
	defer m.end()
	m.owner, m.owned = "consumer "+rand.Text(), map[int]context.CancelFunc{}
	var workers sync.WaitGroup
	for partition := range m.stage.partitionCount {
		workers.Go(func() {
			m.work(ctx, partition)
		})
	}
	for sleep(ctx, balanceInterval) {
		isOver, err := m.saved.isOver(ctx, m.stage)
		if isOver {
			m.end()
		} else if err == nil {
			err = m.balance(ctx)
		}
		m.report(err)
	}
	workers.Wait()
	return m.failure
}

// report ends the run after an error that a retry cannot resolve.
func (m *groupMember) report(err error) {
	if isTransient(err) {
		m.log.Debug("gamut: the consumer retries a partition", "error", err)
	} else if err != nil {
		m.mutex.Lock()
		defer m.mutex.Unlock()
		m.failure = cmp.Or(m.failure, err)
		m.end()
	}
}

// work reads a partition whenever this process obtains its lock.
func (m *groupMember) work(ctx context.Context, partition int) {
	options := LockOptions{Lease: m.options.Lease, Wait: waitMax, Owner: m.owner}
	for pause := time.Duration(0); sleep(ctx, pause); {
		lock, err := m.client.Lock(ctx, m.lockPrefix()+strconv.Itoa(partition), options)
		if pause = failurePauseMin; err == nil {
			var isGivenUp bool
			if isGivenUp, err = m.read(ctx, partition, lock); isGivenUp {
				pause = balanceInterval // A waiting process gets the lock first.
			}
		}
		if err == errGenerationOver {
			return
		}
		m.report(err)
	}
}

// read delivers the changes of a partition while this process owns it, and releases its lock.
func (m *groupMember) read(ctx context.Context, partition int, lock *Lock) (isGivenUp bool, err error) {
	defer func() { _ = lock.Release(ctx) }() // If the lock was lost, its next holder resumes.
	owned, giveUp := context.WithCancel(ctx)
	defer giveUp()
	context.AfterFunc(lock.Context(), giveUp)
	m.mutex.Lock()
	m.owned[partition] = giveUp
	m.mutex.Unlock()
	reader := &partitionReader{member: m, partition: strconv.Itoa(partition), lock: lock, deferred: map[Key]deferral{}}
	err = reader.read(owned)
	m.mutex.Lock()
	defer m.mutex.Unlock()
	isGivenUp = m.owned[partition] == nil
	delete(m.owned, partition)
	return isGivenUp, err
}

// balance gives up the partitions that exceed an equal share.
func (m *groupMember) balance(ctx context.Context) error {
	owners := map[string]bool{m.owner: true}
	for after := m.lockPrefix(); strings.HasPrefix(after, m.lockPrefix()); {
		var page struct {
			Locks []struct {
				Lock             string
				Holders, Waiters []struct{ Owner string }
			}
			After string
		}
		r := &request{method: http.MethodGet, target: withQuery("/v1/locks", "after", after)}
		if err := m.client.cluster.call(ctx, r, &page); err != nil {
			return err
		}
		for _, each := range page.Locks {
			if strings.HasPrefix(each.Lock, m.lockPrefix()) {
				for _, claim := range slices.Concat(each.Holders, each.Waiters) {
					owners[claim.Owner] = true
				}
			}
		}
		after = page.After
	}
	share := (m.stage.partitionCount + len(owners) - 1) / len(owners)
	m.mutex.Lock()
	defer m.mutex.Unlock()
	for i, partition := range slices.Sorted(maps.Keys(m.owned)) {
		if i >= share {
			m.owned[partition]()
			delete(m.owned, partition)
		}
	}
	return nil
}

// partitionReader reads one partition under its lock, and saves how far it has been processed.
type partitionReader struct {
	member          *groupMember
	partition       string
	lock            *Lock
	position, saved string
	savedAt         time.Time
	// deferred has an entry for each key with unmerged siblings.
	deferred      map[Key]deferral
	deferralCount int
}

// deferral is the position before a change with siblings. Deferrals are numbered in feed order.
type deferral struct {
	number   int
	position string
}

func (r *partitionReader) owns(ctx context.Context) bool { return ctx.Err() == nil && r.lock.IsHeld() }

// read returns errGenerationOver once the saved position is in a later generation.
func (r *partitionReader) read(ctx context.Context) (err error) {
	s := r.member.stage
	if r.saved, err = r.member.saved.load(ctx, s, r.partition); err != nil {
		return err
	}
	if r.position = cmp.Or(r.saved, s.start); r.position == Start {
		r.position = startOf(s.generation)
	}
	for err == nil && r.owns(ctx) && !s.isOver(r.position) {
		// Lag is measured from a saved position, and the meaning of Now changes.
		if generationOf(r.saved) == 0 {
			err = r.save(ctx)
		}
		if err == nil {
			err = r.readPage(ctx)
		}
	}
	if err = cmp.Or(err, r.save(ctx)); err == nil && s.isOver(r.saved) {
		return errGenerationOver
	}
	return err
}

func (r *partitionReader) readPage(ctx context.Context) error {
	feed, wait := r.member.saved.feed, silence
	if r.position != r.saved {
		wait = saveInterval
	}
	page, err := feed.pollChanges(ctx, r.position, r.partition, wait, feed.client.cluster.timeout())
	var failure *Error
	switch {
	case errors.Is(err, ErrChangesGone) && errors.As(err, &failure) && r.member.stage.isOver(failure.Position):
		r.position = failure.Position // A migration has replaced the table.
		clear(r.deferred)
		return nil
	case isTransient(err):
		if sleep(ctx, failurePauseMin) {
			r.member.log.WarnContext(ctx, "gamut: the consumer cannot read the change feed, retrying", "error", err)
		}
		return nil
	case err != nil:
		return err
	}
	if r.position == Now {
		// These are concurrent with Now. No position before them could be saved if a handler fails.
		page.Changes = nil
	}
	for _, change := range page.Changes {
		if isHandled, err := r.deliver(ctx, change); !isHandled {
			return err
		}
		if err := r.advance(ctx, change.Position); err != nil {
			return err
		}
	}
	return r.advance(ctx, page.Position)
}

// deliver calls the handler until it succeeds, or this process loses the partition.
func (r *partitionReader) deliver(ctx context.Context, change ChangeEvent) (isHandled bool, _ error) {
	for pause := failurePauseMin; r.owns(ctx); pause = min(2*pause, failurePauseMax) {
		err := r.member.handle(ctx, change, r.lock)
		if err == nil || errors.Is(err, ErrSiblings) {
			if delete(r.deferred, change.Key); err != nil {
				r.postpone(ctx, change.Key)
			}
			return true, nil
		}
		if ctx.Err() != nil {
			break
		}
		r.member.log.WarnContext(ctx, "gamut: the consumer failed to handle a change, retrying", "key", change.Key, "error", err)
		if err := r.save(ctx); err != nil {
			return false, err
		}
		sleep(ctx, pause)
	}
	return false, nil
}

// postpone continues past siblings, because their merged value comes later in the feed.
func (r *partitionReader) postpone(ctx context.Context, key Key) {
	r.member.log.WarnContext(ctx, "gamut: the consumer saves no later position until the siblings are merged", "key", key)
	if len(r.deferred) >= deferredMax {
		key = Key{} // No change removes this entry, so it covers all keys beyond the limit.
	}
	if _, isDeferred := r.deferred[key]; !isDeferred {
		r.deferralCount++
		r.deferred[key] = deferral{r.deferralCount, r.position}
	}
}

func (r *partitionReader) advance(ctx context.Context, position string) error {
	if r.position = position; time.Since(r.savedAt) < saveInterval {
		return nil
	}
	return r.save(ctx)
}

// save saves the position if it has changed. It makes one attempt even if the context has ended.
func (r *partitionReader) save(ctx context.Context) error {
	defer func() { r.savedAt = time.Now() }()
	oldest := deferral{r.deferralCount + 1, r.position}
	for _, each := range r.deferred {
		if each.number < oldest.number {
			oldest = each
		}
	}
	for oldest.position != r.saved && generationOf(oldest.position) != 0 && r.lock.IsHeld() {
		err := r.member.saved.save(r.lock.Context(), r.member.stage, r.partition, oldest.position, r.lock)
		if err == nil {
			r.saved = oldest.position
		} else if !isTransient(err) || errors.Is(err, ErrFenced) {
			return err
		} else if !sleep(ctx, failurePauseMin) {
			const message = "gamut: the consumer could not save its position, so its last changes will be delivered again"
			r.member.log.WarnContext(ctx, message, "error", err)
			break
		}
	}
	return nil
}
