package gamutdb_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"gamutdb"
	"gamutdb/gamuttest"
)

type delivery struct {
	process int
	key     string
}

// startConsumer returns a function that stops the consumer and waits for it.
func startConsumer(t *testing.T, handle gamutdb.ChangeHandler) (stop func()) {
	return startConsumerAt(t, gamutdb.Start, handle)
}

func startConsumerAt(t *testing.T, start string, handle gamutdb.ChangeHandler) (stop func()) {
	db, ended := gamuttest.New(t), make(chan struct{})
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer close(ended)
		if err := db.Consumer("totals", gamutdb.ConsumerOptions{Start: start}).Run(ctx, db.Table("orders"), handle); err != nil {
			t.Error(err)
		}
	}()
	stop = func() { cancel(); <-ended }
	t.Cleanup(stop)
	return stop
}

func forward(process int, deliveries chan<- delivery) gamutdb.ChangeHandler {
	return func(_ context.Context, change gamutdb.ChangeEvent, _ *gamutdb.Lock) error {
		deliveries <- delivery{process, change.Key.Partition}
		return nil
	}
}

func receive(t *testing.T, deliveries <-chan delivery) delivery {
	t.Helper()
	select {
	case received := <-deliveries:
		return received
	case <-time.After(time.Minute):
		t.Fatal("no change was delivered")
		return delivery{}
	}
}

func ordersTable(t *testing.T, partitions int) *gamutdb.Table {
	return must(gamuttest.New(t).CreateTable(t.Context(), "orders", gamutdb.TableOptions{"partitions": partitions, "changes": "1h"}))
}

func TestProcessesDivideThePartitionsAndHandThemOverWithoutRepeats(t *testing.T) {
	orders, deliveries, count := ordersTable(t, 2), make(chan delivery, 100), 0
	next := func() int {
		count++
		must(orders.Put(t.Context(), gamutdb.K(strconv.Itoa(count)), 1))
		received := receive(t, deliveries)
		if received.key != strconv.Itoa(count) {
			t.Fatalf("expected change %d, got %v", count, received)
		}
		return received.process
	}
	stopFirst := startConsumer(t, forward(1, deliveries))
	for range 20 {
		next()
	}
	startConsumer(t, forward(2, deliveries))
	for _, process := range []int{2, 1} {
		for start := time.Now(); next() != process; time.Sleep(20 * time.Millisecond) {
			if time.Since(start) > time.Minute {
				t.Fatalf("process %d has no partition", process)
			}
		}
	}
	stopFirst()
	for range 20 {
		next()
	}
}

func TestAFailedChangeIsRetriedAndSiblingsHoldBackTheSavedPosition(t *testing.T) {
	orders, deliveries := ordersTable(t, 1), make(chan delivery, 100)
	for _, key := range []string{"fails", "siblings", "last"} {
		must(orders.Put(t.Context(), gamutdb.K(key), 1))
	}
	expect := func(keys ...string) {
		for _, key := range keys {
			if received := receive(t, deliveries); received.key != key {
				t.Fatalf("expected %s, got %s", key, received.key)
			}
		}
	}
	var calls atomic.Int32
	stop := startConsumer(t, func(_ context.Context, change gamutdb.ChangeEvent, _ *gamutdb.Lock) error {
		deliveries <- delivery{key: change.Key.Partition}
		return map[int32]error{1: io.EOF, 3: gamutdb.ErrSiblings}[calls.Add(1)]
	})
	expect("fails", "fails", "siblings", "last")
	stop()
	startConsumer(t, forward(2, deliveries))
	expect("siblings", "last")
}

func TestARestartAtNowSkipsOnlyEarlierChanges(t *testing.T) {
	orders, deliveries := ordersTable(t, 2), make(chan delivery, 100)
	write := func(prefix string) {
		for i := range 10 {
			must(orders.Put(t.Context(), gamutdb.K(prefix+strconv.Itoa(i)), 1))
		}
	}
	write("before")
	check(gamuttest.New(t).Consumer("totals", gamutdb.ConsumerOptions{}).Restart(t.Context(), orders, gamutdb.Now))
	write("after")
	startConsumer(t, forward(1, deliveries))
	for range 10 {
		if received := receive(t, deliveries); !strings.HasPrefix(received.key, "after") {
			t.Fatalf("%s was delivered", received.key)
		}
	}
}

func TestAConsumerThatStartsNowSavesAPositionBeforeItsFirstChange(t *testing.T) {
	orders, saved := ordersTable(t, 1), gamuttest.New(t).Table("consumers")
	key, entries := gamutdb.Key{Partition: "totals", Sort: "orders/0"}, make([]gamutdb.Entry, 200)
	for i := range entries {
		entries[i] = gamutdb.Entry{Key: gamutdb.K(strconv.Itoa(i)), Value: 1}
	}
	for range 5 {
		var first sync.Once
		found := make(chan error, 1)
		stop := startConsumerAt(t, gamutdb.Now, func(ctx context.Context, _ gamutdb.ChangeEvent, _ *gamutdb.Lock) error {
			first.Do(func() {
				_, err := saved.Get(ctx, key)
				found <- err
			})
			return nil
		})
		for len(found) == 0 && !t.Failed() {
			must(orders.PutMany(t.Context(), entries))
		}
		if stop(); t.Failed() {
			return
		}
		if err := <-found; err != nil {
			t.Fatal(err)
		}
		must(saved.Delete(t.Context(), key))
	}
}

func TestAConsumerAppearsInTheLagMetrics(t *testing.T) {
	orders, deliveries := ordersTable(t, 1), make(chan delivery, 1)
	must(orders.Put(t.Context(), gamutdb.K("a"), 1))
	startConsumer(t, forward(1, deliveries))
	receive(t, deliveries)
	for start := time.Now(); time.Since(start) < time.Minute; time.Sleep(200 * time.Millisecond) {
		response := must(http.Get("http://" + gamuttest.Address(t) + "/metrics"))
		metrics := must(io.ReadAll(response.Body))
		check(response.Body.Close())
		if strings.Contains(string(metrics), `consumer="totals"`) {
			return
		}
	}
	t.Error("the metrics do not mention the consumer")
}

func TestAConsumerEndsWithAnErrorThatARetryCannotResolve(t *testing.T) {
	db := gamuttest.New(t)
	for _, table := range []*gamutdb.Table{db.Table("missing"), must(db.CreateTable(t.Context(), "without-feed", nil))} {
		if err := db.Consumer("totals", gamutdb.ConsumerOptions{}).Run(t.Context(), table, nil); !errors.Is(err, gamutdb.ErrRejected) {
			t.Errorf("%s: %v", table.Name(), err)
		}
	}
}
