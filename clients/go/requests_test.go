package gamutdb

import (
	"bytes"
	"errors"
	"log"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

// scripted returns a client of a server that sends the given responses in order. An empty one
// closes the connection, and one with an error code has the status 400.
func scripted(t *testing.T, header http.Header, responses ...string) *Client {
	var next atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/v1/tables") {
			return // The client checks that the node responds.
		}
		i := int(next.Add(1)) - 1
		if i >= len(responses) || responses[i] == "" {
			panic(http.ErrAbortHandler)
		}
		maps.Copy(w.Header(), header)
		if strings.HasPrefix(responses[i], `{"outcome"`) {
			w.WriteHeader(http.StatusBadRequest)
		}
		_, _ = w.Write([]byte(responses[i]))
	}))
	db, err := Connect(Config{Addresses: []string{server.URL}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		db.Close()
		if server.Close(); int(next.Load()) != len(responses) {
			t.Errorf("%d requests were sent instead of %d", next.Load(), len(responses))
		}
	})
	return db
}

func refusal(code string) string { return `{"outcome":"refused","code":"` + code + `"}` }

func captureLog(t *testing.T) *bytes.Buffer {
	logged, writer, level := new(bytes.Buffer), log.Writer(), slog.SetLogLoggerLevel(slog.LevelDebug)
	log.SetOutput(logged)
	t.Cleanup(func() { log.SetOutput(writer); slog.SetLogLoggerLevel(level) })
	return logged
}

func TestAParameterThatTheNodeIgnoresIsAnError(t *testing.T) {
	db := scripted(t, http.Header{"Gamut-Ignored-Parameters": {"via, where"}}, `{"items":[]}`, `{"items":[]}`)
	if _, err := db.Table("t").ScanPage(t.Context(), All(), 1, ""); err != nil {
		t.Errorf("a parameter that a proxy has added caused %v", err)
	}
	_, err := db.Table("t").Where(Field("n").Eq(1)).ScanPage(t.Context(), All(), 1, "")
	expectRejection(t, err, "does not support the parameter where")
}

func TestACatalogChangeWithALostResponseIsNotReportedAsRejected(t *testing.T) {
	db := scripted(t, nil, "", "", refusal("no_such_table"))
	if err := db.DropTable(t.Context(), "t"); !errors.Is(err, ErrUnknownOutcome) {
		t.Errorf("DropTable returned %v", err)
	}
	if err := db.DropTableIfExists(t.Context(), "t"); err != nil {
		t.Errorf("DropTableIfExists returned %v", err)
	}
}

func TestADropOrAlterationIsNotRetriedAfterALostResponse(t *testing.T) {
	// Each "{}" describes a table or index that another client has created again.
	db, ctx := scripted(t, nil, "", "", "", "", "{}", "", "{}"), t.Context()
	for i, err := range []error{
		db.DropTable(ctx, "t"),
		db.AlterTable(ctx, "t", TableOptions{"ttl": "1s"}),
		db.Table("t").DropIndex(ctx, "i"),
		db.DropTableIfExists(ctx, "t"),
		db.Table("t").DropIndexIfExists(ctx, "i"),
	} {
		if !errors.Is(err, ErrUnknownOutcome) {
			t.Errorf("call %d returned %v", i, err)
		}
	}
}

func TestATransactionRejectsAnItemWithSiblings(t *testing.T) {
	db := scripted(t, nil, `{"items":[{"key":"k","siblings":[{"document":1},{"document":2}]}]}`)
	err := db.Transact(t.Context(), func(tx *Tx) error {
		_, err := tx.Scan(t.Context(), db.Table("t"), All())
		return err
	})
	expectRejection(t, err, "does not support transactions")
}

func TestAnInterruptedRangeDeleteReportsWhereToResume(t *testing.T) {
	for last, expected := range map[string]deletedJSON{
		"":                       {2, "first"},
		refusal("no_such_table"): {2, "first"},
		`{"outcome":"unknown","code":"unknown_outcome","deleted":3,"token":"second"}`: {5, "second"},
	} {
		db := scripted(t, nil, `{"deleted":2,"token":"first"}`, last)
		deleted, err := db.Table("t").DeleteRange(t.Context(), All(), "")
		var failure *Error
		if !errors.As(err, &failure) || !failure.isUnknown() || (deletedJSON{deleted, failure.ResumeToken}) != expected {
			t.Errorf("after %q: %d, %#v", last, deleted, err)
		}
	}
}

func TestADividedBatchKeepsItsResultsWhenALaterRequestFails(t *testing.T) {
	first := `{"results":[` + strings.Repeat(`{"outcome":"done"},`, batchCountMax-1) + `{"outcome":"done"}]}`
	db := scripted(t, nil, first, refusal("no_such_table"))
	results, err := db.Table("t").GetMany(t.Context(), make([]Key, 2*batchCountMax+1))
	if err != nil || len(results) != 2*batchCountMax+1 {
		t.Fatalf("%d results, %v", len(results), err)
	}
	for i, code := range []string{"not_found", "no_such_table", "unavailable"} {
		if err := results[i*batchCountMax].Err; !hasCode(err, code) {
			t.Errorf("request %d: expected %s, got %v", i, code, err)
		}
	}
}

func TestAnOptionThatDoesNotApplyIsRejectedInsteadOfIgnored(t *testing.T) {
	table, ctx, item := closedTable(t), t.Context(), new(*Item)
	_, err := table.PutMany(ctx, []Entry{{K("k"), 1}}, IfFields(Field("n").Eq(1)))
	expectRejection(t, err, "do not apply to a batch")
	_, err = table.Put(ctx, K("k"), 1, ReturningOld(item), ReturningNew(item))
	expectRejection(t, err, "once")
	_, err = table.Limit(1).DeleteRange(ctx, All(), "")
	expectRejection(t, err, "Limit applies only")
	_, err = table.Descending().DeleteRange(ctx, All(), "")
	expectRejection(t, err, "do not apply to DeleteRange")
	_, err = table.Where().DeleteRange(ctx, All(), "")
	expectRejection(t, err, "at least one comparison")
	_, err = table.DeleteRange(ctx, Within("a", "").SortEnd(""), "")
	expectRejection(t, err, "must not be empty")
	err = scripted(t, nil).Transact(ctx, func(tx *Tx) error { tx.Delete(table, K("k"), ReturningOld(item)); return nil })
	expectRejection(t, err, "do not apply to a transaction")
}

func TestARangeDeleteRejectsAnEmptySortStart(t *testing.T) {
	table, ctx, keys := closedTable(t), t.Context(), Within("a", "").SortStart("")
	_, err := table.DeleteRange(ctx, keys, "")
	expectRejection(t, err, "SortStart must not be empty")
	err = scripted(t, nil).Transact(ctx, func(tx *Tx) error {
		_, err := tx.DeleteRange(ctx, table, keys)
		return err
	})
	expectRejection(t, err, "SortStart must not be empty")
}

func TestFailedAttemptsAreLoggedWithoutTokensOrKeys(t *testing.T) {
	logged := captureLog(t)
	db := scripted(t, nil, "", refusal("unavailable"), "value")
	db.cluster.credentials.Store(&credentials{token: "secret"})
	_, err := db.Session("secret").Table("t").Get(t.Context(), K("secret"))
	if text := logged.String(); err != nil || strings.Count(text, "an attempt failed") != 2 || strings.Contains(text, "secret") {
		t.Errorf("Get returned %v and logged %q", err, text)
	}
}

func TestOpenTableWarnsOnlyOfOptionsThatDiffer(t *testing.T) {
	const found = `{"name":"t","partitions":2,"ttlMillis":7200000,"whenTooFew":"refuse","splitAt":["a","b"]}`
	logged, db := captureLog(t), scripted(t, nil, found)
	_, err := db.OpenTable(t.Context(), "t", TableOptions{
		"partitions": 2, "ttl": "2h", "whenTooFew": "reject", "splitAt": "a,b", "maxValueSize": 1 << 20, "changes": "1d",
	})
	if err != nil || !strings.Contains(logged.String(), `differences="changes is never, not 1d"`) {
		t.Errorf("OpenTable returned %v and logged %q", err, logged)
	}
}
