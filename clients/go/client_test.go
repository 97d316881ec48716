package gamutdb

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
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
