package gamuttest

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"gamutdb"
)

func require(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func fill(t *testing.T) {
	address := Address(t)
	// This client outlives the test, so only the reset releases its lock.
	db, err := gamutdb.Connect(gamutdb.Config{Addresses: []string{address}, Timeout: time.Minute})
	require(t, err)
	_, err = db.Lock(t.Context(), "a/../lock", gamutdb.LockOptions{Lease: time.Hour, Wait: gamutdb.NoWait})
	require(t, err)
	for _, name := range []string{"orders", "stock", "users"} {
		table, err := New(t).CreateTable(t.Context(), name, nil)
		require(t, err)
		_, err = table.Put(t.Context(), gamutdb.K("k"), 1, gamutdb.IfAbsent())
		require(t, err)
	}
	request, err := http.NewRequest(http.MethodPut, "http://"+address+"/v1/flags/dark", strings.NewReader(`{"percent":100}`))
	require(t, err)
	response, err := httpClient.Do(request)
	require(t, err)
	require(t, response.Body.Close())
	if paths, err := contents(address); len(paths) != 5 {
		t.Fatalf("the database contains %v: %v", paths, err)
	}
}

func TestEachTestStartsWithAnEmptyDatabase(t *testing.T) {
	for range 3 {
		t.Run("parallel", func(t *testing.T) {
			t.Parallel()
			var end time.Time
			t.Cleanup(func() { t.Logf("the reset took %v", time.Since(end)) })
			paths, err := contents(Address(t))
			if require(t, err); paths != nil {
				t.Fatalf("the database contains %v", paths)
			}
			t.Run("subtest", fill)
			end = time.Now()
		})
	}
}

func TestAClusterThatIsInUseIsNotEmptied(t *testing.T) {
	t.Setenv("GAMUT_TEST_ADDRESS", Address(t))
	_, err := open()
	require(t, err)
	_, err = New(t).CreateTable(t.Context(), "orders", nil)
	require(t, err)
	if _, err := open(); err == nil || !strings.Contains(err.Error(), "would delete") {
		t.Errorf("expected a rejection, got %v", err)
	}
}
