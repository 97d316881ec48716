package gamutdb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const tablesPath = "/v1/tables"

// TableOptions are options of `gamut table create` in camel case, such as "strategy", "home",
// "reads" and "changeValues".
type TableOptions map[string]any

// TableInfo is the definition of a table.
type TableInfo struct {
	Name string
	// Options has the fields of the HTTP API, such as "strategy", "partitions" and "ttlMillis".
	// Numbers have the type json.Number.
	Options map[string]any
}

// CreateTable creates a table. It fails with the code table_exists if the name is in use.
func (c *Client) CreateTable(ctx context.Context, name string, options TableOptions) (*Table, error) {
	if err := c.changeCatalog(ctx, http.MethodPost, tablesPath, options.named(name), ""); err != nil {
		return nil, err
	}
	return c.Table(name), nil
}

// OpenTable creates a table unless it exists. An existing table is returned unchanged, and a
// warning is logged if it differs from the given options.
func (c *Client) OpenTable(ctx context.Context, name string, options TableOptions) (*Table, error) {
	table := c.Table(name)
	// Unlike an attempt to create the table, this needs no administrator.
	received, err := c.cluster.send(ctx, &request{method: http.MethodGet, target: table.path})
	if hasCode(err, "no_such_table") {
		err = c.changeCatalog(ctx, http.MethodPost, tablesPath, options.named(name), "table_exists")
	}
	if err != nil {
		return nil, err
	}
	var found map[string]any
	if received != nil && (Sibling{Data: received.body}).Decode(&found) == nil {
		if differences := options.differences(found); differences != "" {
			const message = "gamut: the table differs from its definition in the application; change it with AlterTable or `gamut table alter`"
			slog.WarnContext(ctx, message, "table", name, "differences", differences)
		}
	}
	return table, nil
}

// Tables returns the definitions of all tables.
func (c *Client) Tables(ctx context.Context) ([]TableInfo, error) {
	received, err := c.cluster.send(ctx, &request{method: http.MethodGet, target: tablesPath})
	if err != nil {
		return nil, err
	}
	var found struct{ Tables []map[string]any }
	if err := (Sibling{Data: received.body}).Decode(&found); err != nil {
		return nil, unavailable("invalid response: "+err.Error(), err)
	}
	tables := make([]TableInfo, len(found.Tables))
	for i, options := range found.Tables {
		tables[i] = TableInfo{fmt.Sprint(options["name"]), options}
		delete(options, "name")
	}
	return tables, nil
}

// AlterTable changes the given options of a table, as `gamut table alter` does.
func (c *Client) AlterTable(ctx context.Context, name string, options TableOptions) error {
	return c.changeCatalog(ctx, http.MethodPatch, c.Table(name).path, options, "")
}

// DropTable deletes a table and its items. It fails with the code no_such_table if there is none.
func (c *Client) DropTable(ctx context.Context, name string) error {
	return c.changeCatalog(ctx, http.MethodDelete, c.Table(name).path, nil, "")
}

// DropTableIfExists is DropTable, but succeeds if the table does not exist.
func (c *Client) DropTableIfExists(ctx context.Context, name string) error {
	return c.changeCatalog(ctx, http.MethodDelete, c.Table(name).path, nil, "no_such_table")
}

// changeCatalog sends a change to the catalog. An error with the tolerated code counts as success.
func (c *Client) changeCatalog(ctx context.Context, method, target string, body any, tolerated string) error {
	r := c.catalogRequest(method, target, tolerated)
	// A retry could drop what another client has created again, or revert its later change.
	r.isUnrepeatable = method != http.MethodPost
	err := c.sendJSON(ctx, r, body)
	if r.isUnrepeatable && tolerated != "" && errors.Is(err, ErrUnknownOutcome) {
		if _, check := c.cluster.send(ctx, &request{method: http.MethodGet, target: target}); hasCode(check, tolerated) {
			return nil
		}
	}
	return err
}

func (c *Client) catalogRequest(method, target, tolerated string) *request {
	// OpenTable reports a lost response as ErrUnavailable, so that applications retry it.
	r := &request{method: method, target: target, tolerated: tolerated, hasEffect: tolerated != "table_exists"}
	r.timeout = max(15*time.Second+c.cluster.roundTrips(roundTripsPerCall), c.cluster.timeout())
	r.attemptTimeout = r.timeout
	return r
}

func (c *Client) sendJSON(ctx context.Context, r *request, body any) (err error) {
	if body != nil {
		if r.body, err = marshal(body); err != nil {
			return err
		}
	}
	_, err = c.cluster.send(ctx, r)
	return err
}

func (o TableOptions) named(name string) TableOptions {
	definition := TableOptions{}
	maps.Copy(definition, o)
	definition["name"] = name
	return definition
}

var (
	// omittedOptions has the values that the description of a table omits.
	omittedOptions = map[string]any{
		"ttl": "never", "changes": "never", "maxValueSize": "1MiB", "whenOverloaded": "none", "defaultLevel": "table",
		"changeValues": "old-and-new", "home": "none", "reads": "quorum",
	}
	storedWords = map[string]string{"reject": "refuse", "continue": "go-on", "never": "0", "false": ""}
	amountForm  = regexp.MustCompile(`^([0-9]+) *(ms|s|m|h|d|kib|mib)$`)
	units       = map[string]int64{"ms": 1, "s": 1e3, "m": 60e3, "h": 3600e3, "d": 86400e3, "kib": 1 << 10, "mib": 1 << 20}
)

// differences describes the options whose values differ in the description of a table.
func (o TableOptions) differences(found map[string]any) string {
	var differences []string
	for _, name := range slices.Sorted(maps.Keys(o)) {
		actual, isFound := found[name]
		if millis := found[name+"Millis"]; millis != nil {
			actual = fmt.Sprint(millis, "ms")
		} else if !isFound {
			actual = cmp.Or(omittedOptions[name], any(false))
		}
		if o[name] != "" && o[name] != nil && normalizedOption(actual) != normalizedOption(o[name]) {
			differences = append(differences, fmt.Sprintf("%s is %v, not %v", name, actual, o[name]))
		}
	}
	return strings.Join(differences, "; ")
}

// normalizedOption returns the same text for all spellings of a value.
func normalizedOption(value any) string {
	encoded, _ := marshal(value) // A value that cannot be encoded differs from every other.
	words := strings.FieldsFunc(strings.ToLower(string(encoded)), func(r rune) bool { return strings.ContainsRune(`[]",`, r) })
	for i, word := range words {
		word = strings.TrimSpace(word)
		if amount := amountForm.FindStringSubmatch(word); amount != nil {
			count, _ := strconv.ParseInt(amount[1], 10, 64)
			word = strconv.FormatInt(count*units[amount[2]], 10)
		} else if stored, isAlias := storedWords[word]; isAlias {
			word = stored
		}
		words[i] = word
	}
	slices.Sort(words)
	return strings.Join(words, ",")
}
