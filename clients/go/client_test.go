package gamutdb

import (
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
