package main

// These tests cancel and outlive every call of the Go client. Run them with ../../local_node.py.

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"iter"
	"net"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"gamutdb"
)

type blockingCall func(context.Context, *gamutdb.Client) error

var (
	keyA         = gamutdb.K("a")
	setField     = []gamutdb.Step{gamutdb.Set("n", 1)}
	longLease    = gamutdb.LockOptions{Lease: 10 * time.Minute}
	isOne        = gamutdb.IndexRange{Equal: []any{1}}
	byN          = gamutdb.Index{Name: "by-n", Fields: []string{"n"}}
	onePartition = gamutdb.TableOptions{"partitions": 1}
)

var iterators = map[string]func(context.Context, *gamutdb.Client, func()) error{
	"Table.Scan": func(ctx context.Context, db *gamutdb.Client, each func()) error {
		return consume(db.Table("letters").Scan(ctx, gamutdb.Range{}), each)
	},
	"Table.Query": func(ctx context.Context, db *gamutdb.Client, each func()) error {
		return consume(db.Table("letters").Query(ctx, "by-n", isOne), each)
	},
	"Table.Changes": func(ctx context.Context, db *gamutdb.Client, each func()) error {
		return consume(db.Table("letters").Changes(ctx, gamutdb.Start), each)
	},
}

var reads = map[string]blockingCall{
	"Client.OpenTable": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.OpenTable(ctx, "letters", nil))
	},
	"Client.Lock": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Lock(ctx, rand.Text(), longLease))
	},
	"Table.Get": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("letters").Get(ctx, keyA))
	},
	"Table.GetMany": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("letters").GetMany(ctx, []gamutdb.Key{keyA}))
	},
	"Table.ScanPage": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("letters").ScanPage(ctx, gamutdb.Range{}, 10, ""))
	},
	"Table.ReadChanges": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("letters").ReadChanges(ctx, gamutdb.Start, time.Minute))
	},
	"Client.Tables": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Tables(ctx))
	},
	"Client.ReadAll": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.ReadAll(ctx, gamutdb.TableKey{Table: db.Table("letters"), Key: keyA}))
	},
	"Table.Indexes": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("letters").Indexes(ctx))
	},
	"Table.CreateIndexIfAbsent": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Table("letters").CreateIndexIfAbsent(ctx, byN)
	},
	"Table.Count": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("letters").Count(ctx, gamutdb.All()))
	},
	"Table.QueryPage": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("letters").QueryPage(ctx, "by-n", isOne, 10, ""))
	},
	"Table.QueryCount": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("letters").QueryCount(ctx, "by-n", isOne))
	},
	"Table.WaitForIndex": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Table("users").WaitForIndex(ctx, "by-n", nil)
	},
	"Table.IndexDuplicates": func(ctx context.Context, db *gamutdb.Client) error {
		return consume(db.Table("users").IndexDuplicates(ctx, "by-n"), func() {})
	},
	"Tx.Scan": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Transact(context.Background(), func(tx *gamutdb.Tx) error {
			return errorOf(tx.Scan(ctx, db.Table("letters"), gamutdb.Within("a", "")))
		})
	},
	"Tx.Query": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Transact(context.Background(), func(tx *gamutdb.Tx) error {
			return errorOf(tx.Query(ctx, db.Table("users"), "by-n", isOne))
		})
	},
	"Tx.DeleteRange": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Transact(context.Background(), func(tx *gamutdb.Tx) error {
			return errorOf(tx.DeleteRange(ctx, db.Table("scratch"), gamutdb.Within("absent", "")))
		})
	},
	"Tx.GetMany": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Transact(context.Background(), func(tx *gamutdb.Tx) error {
			return errorOf(tx.GetMany(ctx, db.Table("letters"), []gamutdb.Key{keyA, gamutdb.K("b")}))
		})
	},
	"Tx.Get": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Transact(context.Background(), func(tx *gamutdb.Tx) error {
			return errorOf(tx.Get(ctx, db.Table("letters"), keyA))
		})
	},
}

var writes = map[string]blockingCall{
	"Client.Transact": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Transact(ctx, func(tx *gamutdb.Tx) error { tx.Put(db.Table("scratch"), keyA, 1); return nil })
	},
	"Table.Put": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("scratch").Put(ctx, keyA, 1))
	},
	"Table.PutMany": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("scratch").PutMany(ctx, []gamutdb.Entry{{Key: keyA, Value: 1}}))
	},
	"Table.Delete": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("scratch").Delete(ctx, keyA))
	},
	"Table.Change": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("scratch").Change(ctx, gamutdb.K("d"), setField, gamutdb.WithInitial(struct{}{})))
	},
	"Client.CreateTable": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.CreateTable(ctx, newName(), onePartition))
	},
	"Client.AlterTable": func(ctx context.Context, db *gamutdb.Client) error {
		return db.AlterTable(ctx, "scratch", gamutdb.TableOptions{"maxValueSize": "1MiB"})
	},
	"Client.DropTable": func(ctx context.Context, db *gamutdb.Client) error {
		return db.DropTable(ctx, spareTable(false))
	},
	"Client.DropTableIfExists": func(ctx context.Context, db *gamutdb.Client) error {
		return db.DropTableIfExists(ctx, newName())
	},
	"Table.CreateIndex": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Table(spareTable(false)).CreateIndex(ctx, byN)
	},
	"Table.StartIndex": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Table(spareTable(false)).StartIndex(ctx, byN)
	},
	"Table.DropIndex": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Table(spareTable(true)).DropIndex(ctx, byN.Name)
	},
	"Table.DropIndexIfExists": func(ctx context.Context, db *gamutdb.Client) error {
		return db.Table("scratch").DropIndexIfExists(ctx, newName())
	},
	"Table.DeleteRange": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("scratch").DeleteRange(ctx, gamutdb.Within("a", ""), ""))
	},
	"Table.IncrementWith": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("scratch").IncrementWith(ctx, gamutdb.K("n"), 1, gamutdb.WithoutTTL()))
	},
	"Table.Increment": func(ctx context.Context, db *gamutdb.Client) error {
		return errorOf(db.Table("scratch").Increment(ctx, gamutdb.K("n"), 1))
	},
}

var bufferedWrites = map[string]func(*gamutdb.Tx, *gamutdb.Table){
	"Tx.Put":    func(tx *gamutdb.Tx, table *gamutdb.Table) { tx.Put(table, keyA, 1) },
	"Tx.Delete": func(tx *gamutdb.Tx, table *gamutdb.Table) { tx.Delete(table, keyA) },
	"Tx.Change": func(tx *gamutdb.Tx, table *gamutdb.Table) { tx.Change(table, keyA, setField) },
}

func init() {
	for name, iterate := range iterators {
		reads[name] = func(ctx context.Context, db *gamutdb.Client) error { return iterate(ctx, db, func() {}) }
	}
}

func newName() string { return "t" + strings.ToLower(rand.Text()) }

// spareTable returns a table that exists, with or without an index. Its requests are never stalled.
func spareTable(isIndexed bool) string {
	ctx := context.Background()
	db, err := gamutdb.Connect(gamutdb.Config{Addresses: []string{os.Getenv("GAMUT_ADDRESS")}, Timeout: time.Minute})
	if err != nil {
		panic(err)
	}
	defer db.Close()
	table, err := db.CreateTable(ctx, newName(), onePartition)
	if err == nil && isIndexed {
		err = table.CreateIndex(ctx, byN)
	}
	if err != nil {
		panic(err)
	}
	return table.Name()
}

func errorOf[T any](_ T, err error) error { return err }

func consume[T any](elements iter.Seq2[T, error], each func()) error {
	for _, err := range elements {
		if err != nil {
			return err
		}
		each()
	}
	return nil
}

func expectError(t *testing.T, err error, targets ...error) {
	t.Helper()
	for _, target := range targets {
		if !errors.Is(err, target) {
			t.Fatalf("expected %v, got %v", target, err)
		}
	}
}

// stalledWriter runs a function from the channel, if there is one, before it forwards a request.
type stalledWriter struct {
	node   net.Conn
	stalls chan func()
}

func (w stalledWriter) Write(data []byte) (int, error) {
	select {
	case stall := <-w.stalls:
		stall()
	default:
	}
	return w.node.Write(data)
}

// relayed returns a client, and a channel for a function that stalls its next request.
func relayed(t *testing.T, attemptTimeout time.Duration) (*gamutdb.Client, chan<- func()) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	expectError(t, err, nil)
	stalls := make(chan func(), 1)
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			if node, err := net.Dial("tcp", os.Getenv("GAMUT_ADDRESS")); err == nil {
				go io.Copy(client, node)
				go io.Copy(stalledWriter{node, stalls}, client)
			}
		}
	}()
	db, err := gamutdb.Connect(gamutdb.Config{
		Addresses: []string{listener.Addr().String()}, Timeout: time.Minute, AttemptTimeout: attemptTimeout,
	})
	expectError(t, err, nil)
	t.Cleanup(func() { db.Close(); _ = listener.Close() })
	expectError(t, writes["Table.Put"](t.Context(), db), nil)
	return db, stalls
}

// hang stalls a request for longer than a call may take to end. The call would then succeed.
func hang() { time.Sleep(10 * time.Second) }

func forEachCall(t *testing.T, test func(t *testing.T, call blockingCall, isWrite bool)) {
	for _, calls := range []map[string]blockingCall{reads, writes} {
		for name, call := range calls {
			t.Run(name, func(t *testing.T) { test(t, call, writes[name] != nil) })
		}
	}
}

func TestEveryMethodWithAContextOrOfATransactionIsListed(t *testing.T) {
	for _, value := range []any{&gamutdb.Client{}, &gamutdb.Table{}, &gamutdb.Tx{}, &gamutdb.Lock{}} {
		receiver := reflect.TypeOf(value)
		for i := range receiver.NumMethod() {
			method := receiver.Method(i)
			name := receiver.Elem().Name() + "." + method.Name
			blocks := method.Type.NumIn() > 1 && method.Type.In(1) == reflect.TypeFor[context.Context]()
			// TestAnAbandonedWaitLeavesTheLockFree covers Release.
			isListed := reads[name] != nil || writes[name] != nil || bufferedWrites[name] != nil || name == "Lock.Release"
			if (blocks || receiver.Elem().Name() == "Tx") && !isListed {
				t.Errorf("%s is not tested", name)
			}
		}
	}
}

func TestAContextEndsACallAndLeavesItsSessionUsable(t *testing.T) {
	forEachCall(t, func(t *testing.T, call blockingCall, isWrite bool) {
		db, stalls := relayed(t, time.Minute)
		session, outcome := db.Session(""), gamutdb.ErrRejected
		if isWrite {
			outcome = gamutdb.ErrUnknownOutcome
		}
		ctx, cancel := context.WithCancelCause(t.Context())
		stalls <- func() { cancel(io.EOF); hang() }
		expectError(t, call(ctx, session), outcome, context.Canceled, io.EOF)
		expectError(t, call(ctx, session), gamutdb.ErrRejected, context.Canceled)
		expectError(t, reads["Table.Get"](t.Context(), session), nil)
		ctx, stop := context.WithTimeout(t.Context(), 200*time.Millisecond)
		defer stop()
		stalls <- hang
		expectError(t, call(ctx, session), context.DeadlineExceeded)
	})
}

func TestCloseEndsReadsLetsWritesFinishAndRejectsLaterCalls(t *testing.T) {
	forEachCall(t, func(t *testing.T, call blockingCall, isWrite bool) {
		db, stalls := relayed(t, time.Minute)
		if start := time.Now(); isWrite {
			stalls <- db.Close
			expectError(t, call(t.Context(), db), nil)
		} else {
			stalls <- func() { db.Close(); hang() }
			expectError(t, call(t.Context(), db), gamutdb.ErrRejected)
			if time.Since(start) >= 10*time.Second {
				t.Error("the call waited for its response")
			}
		}
		expectError(t, call(t.Context(), db.Session("")), gamutdb.ErrRejected)
	})
}

func TestAnIteratorDeliversNoMoreOfItsPageAfterCancellationOrClose(t *testing.T) {
	for name, iterate := range iterators {
		db, _ := relayed(t, time.Minute)
		canceled, cancel := context.WithCancel(t.Context())
		for i, end := range []func(){cancel, db.Close} {
			count := 0
			err := iterate([]context.Context{canceled, t.Context()}[i], db, func() { count++; end() })
			if count != 1 || !errors.Is(err, gamutdb.ErrRejected) {
				t.Errorf("%s delivered %d elements, and ended with %v", name, count, err)
			}
		}
	}
}

func panics(run func()) (hasPanicked bool) {
	defer func() { hasPanicked = recover() != nil }()
	run()
	return false
}

func TestATransactionIsUnusableHoweverItHasEnded(t *testing.T) {
	db, _ := relayed(t, time.Minute)
	for _, end := range []func() error{func() error { return nil }, func() error { return io.EOF }, func() error { panic("failed") }} {
		var ended *gamutdb.Tx
		panics(func() { _ = db.Transact(t.Context(), func(tx *gamutdb.Tx) error { ended = tx; return end() }) })
		expectError(t, errorOf(ended.Get(t.Context(), db.Table("letters"), keyA)), gamutdb.ErrRejected)
		for name, write := range bufferedWrites {
			if !panics(func() { write(ended, db.Table("scratch")) }) {
				t.Errorf("%s dropped a write silently", name)
			}
		}
	}
}

func TestModifyingAnItemDoesNotAffectLaterReadsOfTheTransaction(t *testing.T) {
	db, _ := relayed(t, time.Minute)
	expectError(t, db.Transact(t.Context(), func(tx *gamutdb.Tx) error {
		for range 2 {
			item, err := tx.Get(t.Context(), db.Table("letters"), keyA)
			expectError(t, err, nil)
			expectError(t, item.Decode(new(any)), nil)
			clear(item.Siblings[0].Data)
		}
		return nil
	}), nil)
}

func TestAnAbandonedWaitLeavesTheLockFree(t *testing.T) {
	for _, cause := range []string{"cancellation", "close", "timeout", "overtaken request"} {
		t.Run(cause, func(t *testing.T) {
			holder, _ := relayed(t, time.Minute)
			db, stalls := relayed(t, 2*time.Second)
			name, options, ended := rand.Text(), longLease, make(chan struct{})
			held, err := holder.Lock(t.Context(), name, longLease)
			expectError(t, err, nil)
			ctx, cancel := context.WithCancel(t.Context())
			switch cause {
			case "cancellation":
				time.AfterFunc(500*time.Millisecond, cancel)
			case "close":
				time.AfterFunc(500*time.Millisecond, db.Close)
			case "timeout":
				options.Wait = 7500 * time.Millisecond // The client repeats its request.
			default:
				stalls <- func() { cancel(); <-ended }
			}
			expectError(t, errorOf(db.Lock(ctx, name, options)), gamutdb.ErrRejected)
			close(ended)
			time.Sleep(500 * time.Millisecond)
			cancel()
			expectError(t, held.Release(ctx), nil)
			expectError(t, errorOf(holder.Lock(t.Context(), name, gamutdb.LockOptions{Wait: 10 * time.Second})), nil)
		})
	}
}
