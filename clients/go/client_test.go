package gamutdb

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"log"
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// closedTable returns a table of a closed client, which sends nothing.
func closedTable(t *testing.T) *Table {
	server := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	db, err := Connect(Config{Addresses: []string{server.URL}})
	if err != nil {
		t.Fatal(err)
	}
	db.Close()
	return db.Table("t")
}

func expectRejection(t *testing.T, err error, reason string) {
	t.Helper()
	if !errors.Is(err, ErrRejected) || !strings.Contains(err.Error(), reason) {
		t.Errorf("expected a rejection with %q, got %v", reason, err)
	}
}

func TestAQueryWithAnEmptyListOfValuesIsRejected(t *testing.T) {
	for _, values := range []IndexRange{{Equal: []any{}}, {Start: []any{1}, End: []any{}}} {
		var last error
		for _, last = range closedTable(t).Query(t.Context(), "by-n", values) {
		}
		expectRejection(t, last, "must not be empty")
	}
}

func TestAStringThatIsNotUTF8IsRejectedInsteadOfAltered(t *testing.T) {
	type order struct {
		Notes   []string
		Skipped string `json:"-"`
		hidden  string
	}
	table := closedTable(t)
	for _, value := range []any{"\xff", &order{Notes: []string{"a", "\xff"}}, map[string]int{"\xff": 1}} {
		_, err := table.Put(t.Context(), K("k"), value)
		expectRejection(t, err, "not valid UTF-8")
		_, err = table.Change(t.Context(), K("k"), []Step{Set("field", value)})
		expectRejection(t, err, "not valid UTF-8")
	}
	valid := order{Notes: []string{"\ufffd", `\ufffd`}, Skipped: "\xff", hidden: "\xff"}
	for _, value := range []any{valid, json.RawMessage(`"\ufffd"`), []any{"\ufffd", []byte{0xff}, nil}} {
		_, err := table.Put(t.Context(), K("k"), value)
		expectRejection(t, err, "the client is closed")
	}
}

func TestAValueWithoutExportedFieldsIsRejectedInsteadOfEmptied(t *testing.T) {
	table := closedTable(t)
	for _, value := range []any{struct{ count int }{1}, map[string]any{"cause": errors.New("failed")}} {
		_, err := table.Put(t.Context(), K("k"), value)
		expectRejection(t, err, "without exported fields")
	}
	_, err := table.Put(t.Context(), K("k"), []any{struct{}{}, time.Now(), nil, (*Key)(nil)})
	expectRejection(t, err, "the client is closed")
}

func TestAValueThatOnlyItsPointerEncodesIsRejectedInsteadOfEmptied(t *testing.T) {
	table, account := closedTable(t), struct{ Balance big.Int }{*big.NewInt(5)}
	for _, value := range []any{account, map[string]big.Int{"ann": account.Balance}} {
		_, err := table.Put(t.Context(), K("k"), value)
		expectRejection(t, err, "use a pointer")
	}
	_, err := table.Put(t.Context(), K("k"), []any{&account, []big.Int{account.Balance}, struct{}{}})
	expectRejection(t, err, "the client is closed")
}

func TestTimestampsSortChronologically(t *testing.T) {
	start, previous := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), ""
	for i, elapsed := range []time.Duration{0, 500_000_000, 500_000_001, time.Second} {
		written, read := Timestamp{start.Add(elapsed).In(time.FixedZone("", -3600*(i/3)))}, Timestamp{}
		text, _ := marshal(written)
		if json.Unmarshal(text, &read) != nil || !read.Equal(written.Time) || string(text) <= previous {
			t.Errorf("%v is stored as %s, after %s", written, text, previous)
		}
		previous = string(text)
	}
}

func TestAClientWithOnlyATokenDoesNotOfferHTTP2(t *testing.T) {
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.TLS = &tls.Config{GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if slices.Contains(hello.SupportedProtos, "h2") {
			t.Error("a timeout would not discard an HTTP/2 connection")
		}
		return nil, nil
	}}
	server.StartTLS()
	defer server.Close()
	db, _ := Connect(Config{Addresses: []string{server.URL}, Token: "t"})
	_, err := db.Table("t").Get(t.Context(), K("k"))
	expectRejection(t, err, "check ca.crt")
}

func TestAFeedWithAPositionLogsAnOutage(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 1 {
			w.Header().Set("Retry-After", "600")
			w.WriteHeader(http.StatusTooManyRequests)
		}
		_, _ = w.Write([]byte(`{"changes":[{"key":"k"}],"position":"q"}`))
	}))
	defer server.Close()
	var logged bytes.Buffer
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	db, err := Connect(Config{Addresses: []string{server.URL}})
	for _, err = range db.Table("t").Changes(t.Context(), "p") {
		break
	}
	if err != nil || !strings.Contains(logged.String(), "cannot read the change feed") {
		t.Errorf("the feed returned %v and logged %q", err, logged.String())
	}
}
