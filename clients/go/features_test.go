package gamutdb_test

// These tests start a node. See the package gamuttest for its requirements.

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"gamutdb"
	"gamutdb/gamuttest"
)

func must[T any](result T, err error) T {
	check(err)
	return result
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func outcome(item *gamutdb.Item, err error) string {
	if failure, ok := errors.AsType[*gamutdb.Error](err); ok {
		return failure.Code + " " + failure.Cause
	}
	return string(item.Siblings[0].Data)
}

type rawJSON string

func (r rawJSON) MarshalJSON() ([]byte, error) { return []byte(r), nil }

func TestATransactionEvaluatesAChangeExactlyAsANodeDoes(t *testing.T) {
	db := gamuttest.New(t)
	table, key := must(db.CreateTable(t.Context(), "t", gamutdb.TableOptions{"partitions": 1})), gamutdb.K("k")
	document := rawJSON(`{"z":1,"n":1.50,"a":{"b":[1e2,null,{"c":null}]},"z":2,"null":null,"big":` + strings.Repeat("9", 38) + `}`)
	paths := []gamutdb.FieldPath{
		gamutdb.Field("z"), gamutdb.Field("n"), gamutdb.Field("big"), gamutdb.Field("null"), gamutdb.Field("null.x"),
		gamutdb.Field("a.b"), gamutdb.Field("a.b.c"), gamutdb.Field("new.x.y"), gamutdb.Field("a..b"), gamutdb.Field(""),
		gamutdb.Path("null"), gamutdb.Path("null", "x"), gamutdb.Path("a.b"), gamutdb.Path("new", "x"), gamutdb.Path("a", 0),
		gamutdb.Path("a", "b", 0), gamutdb.Path("a", "b", 1), gamutdb.Path("a", "b", 2, "c"), gamutdb.Path("a", "b", 3),
		gamutdb.Path("a", -1), gamutdb.Path(),
	}
	for _, path := range paths {
		for _, step := range []gamutdb.Step{path.Add(0.5).AtMost(2), path.Add(-3).AtLeast(-2), path.Set("<"), path.Append(1), path.Remove()} {
			var local, remote *gamutdb.Item
			must(table.Put(t.Context(), key, document))
			var localErr error
			_ = db.Transact(t.Context(), func(tx *gamutdb.Tx) error {
				tx.Change(table, key, []gamutdb.Step{step})
				local, localErr = tx.Get(t.Context(), table, key)
				return errors.ErrUnsupported
			})
			_, err := table.Change(t.Context(), key, []gamutdb.Step{step}, gamutdb.ReturningNew(&remote))
			if expected, actual := outcome(remote, err), outcome(local, localErr); actual != expected {
				t.Errorf("%s: expected %s, got %s", must(step.MarshalJSON()), expected, actual)
			}
		}
	}
}

func TestTheConditionOfALaterWriteRefersToTheEarlierWrites(t *testing.T) {
	db := gamuttest.New(t)
	table, key := must(db.CreateTable(t.Context(), "t", gamutdb.TableOptions{"partitions": 1})), gamutdb.K("k")
	must(table.Put(t.Context(), key, 1))
	for expected, last := range map[string]gamutdb.WriteOption{
		"3": gamutdb.IfPresent(), "condition_not_met exists": gamutdb.IfAbsent(), "invalid_request ": gamutdb.IfVersion("v"),
	} {
		err := db.Transact(t.Context(), func(tx *gamutdb.Tx) error {
			tx.Delete(table, key, gamutdb.IfPresent())
			tx.Put(table, key, 2, gamutdb.IfAbsent())
			tx.Put(table, key, 3, last)
			return nil
		})
		if actual := outcome(must(table.Get(t.Context(), key)), err); actual != expected {
			t.Errorf("expected %s, got %s", expected, actual)
		}
	}
}

func TestAChangeThatFailsBecauseOfAStaleReadRunsTheTransactionAgain(t *testing.T) {
	db, ctx, runs := gamuttest.New(t), t.Context(), 0
	table, price, balance := must(db.CreateTable(ctx, "t", nil)), gamutdb.K("price"), gamutdb.K("balance")
	must(table.PutMany(ctx, []gamutdb.Entry{{Key: price, Value: 9}, {Key: balance, Value: map[string]int{"n": 5}}}))
	var left *gamutdb.Item
	err := db.Transact(ctx, func(tx *gamutdb.Tx) (err error) {
		amount := must(gamutdb.Typed[int](table).Decode(must(tx.Get(ctx, table, price)))).Value
		if runs++; runs == 1 {
			must(table.Put(ctx, price, 2))
		}
		tx.Change(table, balance, []gamutdb.Step{gamutdb.Add("n", -amount).AtLeast(0)})
		left, err = tx.Get(ctx, table, balance)
		return err
	})
	if actual := fmt.Sprintf("%d %s", runs, outcome(left, err)); actual != `2 {"n":3}` {
		t.Error(actual)
	}
}

func TestAChangeWithoutStepsSetsTheTTL(t *testing.T) {
	db, ctx := gamuttest.New(t), t.Context()
	table, key := must(db.CreateTable(ctx, "t", gamutdb.TableOptions{"partitions": 1})), gamutdb.K("k")
	must(table.Put(ctx, key, map[string]int{"n": 1}))
	must(table.Change(ctx, key, []gamutdb.Step{}, gamutdb.WithTTL(time.Hour)))
	if must(table.Get(ctx, key)).Siblings[0].Expires.IsZero() {
		t.Error("the TTL was not set")
	}
	check(db.Transact(ctx, func(tx *gamutdb.Tx) error {
		tx.Change(table, key, nil, gamutdb.WithoutTTL())
		return nil
	}))
	if !must(table.Get(ctx, key)).Siblings[0].Expires.IsZero() {
		t.Error("the TTL was not removed")
	}
}

func TestATimeInAnyZoneIsComparedChronologicallyWithTimestamps(t *testing.T) {
	db, ctx := gamuttest.New(t), t.Context()
	table := must(db.CreateTable(ctx, "t", gamutdb.TableOptions{"partitions": 1}))
	check(table.CreateIndex(ctx, gamutdb.Index{Name: "by-time", Fields: []string{"sortable"}}))
	noon := time.Date(2027, 3, 1, 12, 0, 0, 0, time.FixedZone("", 7200))
	for i := -1; i <= 2; i++ {
		each := noon.Add(time.Duration(i) * time.Millisecond)
		must(table.Put(ctx, gamutdb.K(fmt.Sprint(i)), map[string]any{"sortable": gamutdb.Timestamp{Time: each}, "plain": each}))
	}
	sortable, plain := gamutdb.Field("sortable"), gamutdb.Field("plain")
	var counts []int64
	for _, each := range []gamutdb.Comparison{
		sortable.Lt(noon), sortable.Lte(noon), sortable.Gt(&noon), sortable.Gte(noon),
		sortable.Eq(noon), sortable.Ne(noon), sortable.In(noon), sortable.NotIn(noon),
		plain.Eq(noon), plain.Ne(noon), plain.In(noon), plain.NotIn(noon), plain.Eq((*time.Time)(nil)),
	} {
		counts = append(counts, must(table.Where(each).Count(ctx, gamutdb.All())))
	}
	for _, each := range []gamutdb.IndexRange{{Start: []any{noon}}, {End: []any{noon}}} {
		counts = append(counts, must(table.QueryCount(ctx, "by-time", each)))
	}
	if actual := fmt.Sprint(counts); actual != "[1 2 2 3 1 3 1 3 1 3 1 3 0 3 1]" {
		t.Error(actual)
	}
}

func TestAnInvalidWriteOfATransactionIsReportedWithItsKey(t *testing.T) {
	db, ctx := gamuttest.New(t), t.Context()
	table := must(db.CreateTable(ctx, "t", gamutdb.TableOptions{"partitions": 1}))
	for name, write := range map[string]func(*gamutdb.Tx, gamutdb.Key){
		"path":  func(tx *gamutdb.Tx, key gamutdb.Key) { tx.Change(table, key, []gamutdb.Step{gamutdb.Set("a..b", 1)}) },
		"value": func(tx *gamutdb.Tx, key gamutdb.Key) { tx.Put(table, key, math.NaN()) },
		"fence": func(tx *gamutdb.Tx, key gamutdb.Key) {
			tx.Put(table, key, 1, gamutdb.FencedBy(must(db.Lock(ctx, "l", gamutdb.LockOptions{}))))
			tx.Put(table, key, 2)
		},
	} {
		err := db.Transact(ctx, func(tx *gamutdb.Tx) error {
			_, _ = tx.Get(ctx, table, gamutdb.K("read"))
			tx.Put(table, gamutdb.K("valid"), 1)
			write(tx, gamutdb.K(name))
			return nil
		})
		var failure *gamutdb.Error
		if !errors.As(err, &failure) || failure.Table != "t" || failure.Key != gamutdb.K(name) || !strings.Contains(err.Error(), `"`+name+`"`) {
			t.Errorf("%s: %#v", name, err)
		}
	}
}

func TestAnOversizedFilterGetsAClearError(t *testing.T) {
	table := must(gamuttest.New(t).CreateTable(t.Context(), "t", gamutdb.TableOptions{"partitions": 1}))
	for _, size := range []int{9_000, 90_000} {
		comparison := gamutdb.Field("a").Eq(strings.Repeat("x", size))
		_, ofCount := table.Where(comparison).Count(t.Context(), gamutdb.All())
		_, ofPut := table.Put(t.Context(), gamutdb.K("k"), 1, gamutdb.IfFields(comparison))
		for _, err := range []error{ofCount, ofPut} {
			if !errors.Is(err, gamutdb.ErrRejected) || !strings.Contains(err.Error(), "filter") {
				t.Errorf("%d bytes: %.300v", size, err)
			}
		}
	}
}
