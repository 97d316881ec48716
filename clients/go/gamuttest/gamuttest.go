// Package gamuttest provides tests with an empty Gamut database.
//
// The first test that needs it starts one node, which stops when the test process exits. These
// environment variables are optional:
//
//   - GAMUT_COMMAND is the path of the gamut command, if it is not on PATH.
//   - GAMUT_TEST_PORT is the native port of the node. The default is a free port.
//   - GAMUT_TEST_ADDRESS is the HTTP address of a running cluster without TLS to use instead. It must
//     have no tables, flags or locks. Packages would share it, so run `go test -p 1`.
package gamuttest

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"gamutdb"
)

var (
	// turn is held by the test that uses the database, whose name is in user.
	turn sync.Mutex
	user atomic.Pointer[string]
	// resetErr is the error of the last reset. It is guarded by turn.
	resetErr error

	database   = sync.OnceValues(open)
	httpClient = &http.Client{Transport: &http.Transport{}, Timeout: time.Minute}
)

// New returns a client of the database that Address provides, and closes it when the test ends.
func New(t testing.TB) *gamutdb.Client {
	t.Helper()
	db, err := gamutdb.Connect(gamutdb.Config{Addresses: []string{Address(t)}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(db.Close)
	return db
}

// Address returns the HTTP address of a database without tables, flags or locks, and empties it
// when the test ends. Further calls by the same test and its subtests share the contents. Parallel
// tests take turns, so call t.Parallel first.
func Address(t testing.TB) string {
	t.Helper()
	address, err := database()
	if err != nil {
		t.Fatalf("gamuttest: %v", err)
	}
	name := t.Name() + "/"
	if current := user.Load(); current != nil && strings.HasPrefix(name, *current) {
		return address
	}
	turn.Lock()
	user.Store(&name)
	t.Cleanup(func() {
		defer turn.Unlock()
		user.Store(nil)
		if resetErr = reset(address); resetErr != nil {
			t.Errorf("gamuttest: cannot empty the database: %v", resetErr)
		}
	})
	if resetErr != nil {
		t.Fatalf("gamuttest: the database was not emptied after an earlier test: %v", resetErr)
	}
	return address
}

func open() (string, error) {
	address := strings.TrimPrefix(os.Getenv("GAMUT_TEST_ADDRESS"), "http://")
	if address == "" {
		return startNode()
	}
	paths, err := contents(address)
	if len(paths) > 0 {
		const message = "the cluster at %s has tables, flags or locks, which the tests would delete; set GAMUT_TEST_ADDRESS to an empty cluster, or unset it"
		return "", fmt.Errorf(message, address)
	}
	return address, err
}

// reset repeats its deletions, because a lock lists only its first claims.
func reset(address string) error {
	for range 100 {
		paths, err := contents(address)
		if err != nil || len(paths) == 0 {
			return err
		}
		results, turns := make(chan error, len(paths)), make(chan struct{}, 16)
		for _, path := range paths {
			turns <- struct{}{}
			go func() {
				results <- send(http.MethodDelete, address, path, new(any))
				<-turns
			}()
		}
		for range paths {
			err = errors.Join(err, <-results)
		}
		if err != nil {
			return err
		}
	}
	return errors.New("a client continues to create tables, flags or locks; stop it before the test ends")
}

// contents returns the paths of the tables, flags and claims to locks.
func contents(address string) (paths []string, _ error) {
	var found struct {
		Tables, Flags []struct{ Name string }
		Locks         []struct {
			Lock             string
			Holders, Waiters []struct{ Claim string }
		}
	}
	for _, path := range []string{"/v1/tables", "/v1/flags", "/v1/locks"} {
		if err := send(http.MethodGet, address, path, &found); err != nil {
			return nil, err
		}
	}
	for _, table := range found.Tables {
		paths = append(paths, "/v1/tables/"+url.PathEscape(table.Name))
	}
	for _, flag := range found.Flags {
		paths = append(paths, "/v1/flags/"+url.PathEscape(flag.Name))
	}
	for _, lock := range found.Locks {
		name := base64.RawURLEncoding.EncodeToString([]byte(lock.Lock))
		for _, each := range slices.Concat(lock.Waiters, lock.Holders) {
			paths = append(paths, "/v1/locks/"+name+"/"+each.Claim+"?encoding=base64url")
		}
	}
	return paths, nil
}

func send(method, address, path string, result any) error {
	request, err := http.NewRequest(method, "http://"+address+path, nil)
	if err != nil {
		return err
	}
	response, err := httpClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return err
	case method == http.MethodDelete && (response.StatusCode == http.StatusNotFound || response.StatusCode == http.StatusGone):
		return nil
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("%s %s: %s: %s", method, path, response.Status, body)
	}
	return json.Unmarshal(body, result)
}
