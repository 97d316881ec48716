package gamutdb_test

// These tests start a node. See the package gamuttest for its requirements.

import (
	"errors"
	"fmt"
	"strings"
	"testing"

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
	var failure *gamutdb.Error
	if errors.As(err, &failure) {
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
