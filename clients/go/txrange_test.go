package gamutdb_test

// These tests start a node. See the package gamuttest for its requirements.

import (
	"errors"
	"log"
	"os"
	"slices"
	"strings"
	"testing"

	"gamutdb"
	"gamutdb/gamuttest"
)

func connectAgain(t *testing.T, isStrict bool) *gamutdb.Client {
	db := must(gamutdb.Connect(gamutdb.Config{Addresses: []string{gamuttest.Address(t)}, StrictTransactions: isStrict}))
	t.Cleanup(db.Close)
	return db
}

func TestAFunctionNeverSeesTwoVersionsOfAKey(t *testing.T) {
	db, ctx, key := gamuttest.New(t), t.Context(), gamutdb.K("k")
	table, rival := must(db.CreateTable(ctx, "t", nil)), connectAgain(t, false).Table("t")
	must(table.Put(ctx, key, rawJSON(`{"n":1,"m":1}`)))
	var seen []string
	check(db.Transact(ctx, func(tx *gamutdb.Tx) error {
		seen = append(seen, outcome(must(tx.Scan(ctx, table.Select(gamutdb.Field("n")), gamutdb.All()))[0], nil))
		if len(seen) == 1 {
			must(rival.Put(ctx, key, rawJSON(`{"n":2,"m":2}`)))
		}
		seen = append(seen, outcome(tx.Get(ctx, table, key)))
		return nil
	}))
	if !slices.Equal(seen, []string{`{"n":1}`, "transaction_conflict conflict", `{"n":2}`, `{"n":2,"m":2}`}) {
		t.Error(seen)
	}
}

func TestAnErrorThatCannotBeValidatedIsReplaced(t *testing.T) {
	db, ctx := gamuttest.New(t), t.Context()
	table := must(db.CreateTable(ctx, "t", gamutdb.TableOptions{"changes": "1h", "partitions": 1}))
	check(table.CreateIndex(ctx, gamutdb.Index{Name: "lagging", Fields: []string{"n"}, Scope: "global"}))
	err := db.Transact(ctx, func(tx *gamutdb.Tx) error {
		must(tx.Query(ctx, table, "lagging", gamutdb.IndexRange{Equal: []any{1}}))
		return errors.ErrUnsupported
	})
	if !errors.Is(err, gamutdb.ErrRejected) || !strings.Contains(err.Error(), "asynchronous") {
		t.Error(err)
	}
}

func TestABypassIsLoggedOnceForEachCallSite(t *testing.T) {
	db, ctx := gamuttest.New(t), t.Context()
	table := must(db.CreateTable(ctx, "t", nil))
	var logged strings.Builder
	log.SetOutput(&logged)
	defer log.SetOutput(os.Stderr)
	for range 2 {
		check(db.Transact(ctx, func(tx *gamutdb.Tx) error {
			must(table.Put(ctx, gamutdb.K("k"), 1))
			for _, err := range table.Scan(ctx, gamutdb.All()) {
				check(err)
			}
			_, err := tx.Get(ctx, table, gamutdb.K("k"))
			return err
		}))
	}
	must(table.Get(ctx, gamutdb.K("k")))
	if text := logged.String(); strings.Count(text, "\n") != 2 || strings.Count(text, "txrange_test.go:") != 2 {
		t.Error(text)
	}
}

func TestStrictModeRejectsOnlyTheGoroutineOfARunningFunction(t *testing.T) {
	db, ctx, key := connectAgain(t, true), t.Context(), gamutdb.K("k")
	table, unrelated := must(db.CreateTable(ctx, "t", nil)), make(chan error)
	check(db.Transact(ctx, func(*gamutdb.Tx) error {
		if _, err := table.Put(ctx, key, 1); !errors.Is(err, gamutdb.ErrRejected) {
			t.Error("the bypass was not rejected:", err)
		}
		go func() {
			_, err := table.Put(ctx, key, 2, gamutdb.IfAbsent())
			unrelated <- err
		}()
		return <-unrelated
	}))
	must(table.Get(ctx, key))
}
