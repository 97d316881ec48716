package gamutdb

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Table is a handle for a table. It is safe for concurrent use.
type Table struct {
	client     *Client
	name, path string
	level      string
	// isOfTx marks a handle with which a transaction reads.
	isOfTx bool
}

// Name returns the name of the table.
func (t *Table) Name() string { return t.name }

// AtLevel returns a handle that reads at a consistency level, such as "linearizable" or "eventual".
func (t *Table) AtLevel(level string) *Table {
	handle := *t
	handle.level = level
	return &handle
}

// Get returns an item, or an error that matches ErrNotFound.
func (t *Table) Get(ctx context.Context, key Key) (*Item, error) {
	target, err := t.itemTarget(key, "level", t.level)
	if err != nil {
		return nil, err
	}
	received, err := t.client.cluster.send(ctx, t.request(http.MethodGet, target, nil))
	if err != nil {
		return nil, err
	}
	if received.status == http.StatusMultipleChoices {
		var siblings itemJSON
		if err := json.Unmarshal(received.body, &siblings); err != nil {
			return nil, unavailable("invalid response: "+err.Error(), err)
		}
		return siblings.item(key), nil
	}
	value := Sibling{
		Data:       received.body,
		IsDocument: received.mediaType == "application/json",
		Version:    strings.Trim(strings.TrimPrefix(received.header.Get("Etag"), "W/"), `"`),
	}
	if expires := received.header.Get("Gamut-Expires"); expires != "" {
		if value.Expires, err = time.Parse(time.RFC3339, expires); err != nil {
			return nil, unavailable("invalid response: "+err.Error(), err)
		}
	}
	return &Item{key, []Sibling{value}, received.header.Get("Gamut-Context")}, nil
}

// Put stores a []byte unchanged and any other value as JSON. It returns the new version.
func (t *Table) Put(ctx context.Context, key Key, value any, options ...WriteOption) (string, error) {
	encoded, err := encodeValue(value)
	if err != nil {
		return "", err
	}
	body, kind := []byte(encoded.Document), "application/json"
	if body == nil {
		body, kind = encoded.Base64, "application/octet-stream"
	}
	result, err := t.write(ctx, http.MethodPut, key, applyOptions(options), body, kind)
	return result.Version, err
}

// Delete deletes an item if it exists. It returns the version of the deletion.
func (t *Table) Delete(ctx context.Context, key Key, options ...WriteOption) (string, error) {
	result, err := t.write(ctx, http.MethodDelete, key, applyOptions(options), nil, "")
	return result.Version, err
}

// Changed is the result of Change.
type Changed struct {
	Version string
	// Numbers are the new values of the fields that were added to, by FieldPath.String.
	Numbers map[string]json.Number
}

type written struct {
	Changed
	Number json.Number
	Sums   []struct {
		Field  any
		Number json.Number
	}
	Item *itemJSON
}

// Change updates fields of a document atomically.
func (t *Table) Change(ctx context.Context, key Key, steps []Step, options ...WriteOption) (Changed, error) {
	o := applyOptions(options)
	change, err := encodeChange(steps, &o)
	if err != nil {
		return Changed{}, err
	}
	result, err := t.patch(ctx, key, o, change)
	if result.Sums != nil {
		result.Numbers = map[string]json.Number{}
	}
	for _, sum := range result.Sums {
		result.Numbers[FieldPath{sum.Field}.String()] = sum.Number
	}
	return result.Changed, err
}

// Increment adds to a number or counter. It returns the result if the table's strategy knows it,
// and otherwise an empty number.
func (t *Table) Increment(ctx context.Context, key Key, amount int64) (json.Number, error) {
	return t.IncrementWith(ctx, key, amount)
}

// IncrementWith is Increment with options, such as WithTTL.
func (t *Table) IncrementWith(ctx context.Context, key Key, amount int64, options ...WriteOption) (json.Number, error) {
	o, change := applyOptions(options), map[string]any{"add": amount}
	if o.initial != nil {
		return "", invalid("WithInitial does not apply to an increment, which starts from 0", nil)
	}
	if o.TTL != "" {
		change["ttl"], o.TTL = o.TTL, ""
	}
	result, err := t.patch(ctx, key, o, change)
	return result.Number, err
}

func (t *Table) patch(ctx context.Context, key Key, o writeOptions, change any) (written, error) {
	body, err := marshal(change)
	if err != nil {
		return written{}, err
	}
	return t.write(ctx, http.MethodPatch, key, o, body, "application/json")
}

func (t *Table) write(ctx context.Context, method string, key Key, o writeOptions, body []byte, kind string) (result written, err error) {
	fields, err := o.fields.parameter()
	if err = cmp.Or(o.err, err); err != nil {
		return result, err
	}
	target, err := t.itemTarget(key, "ttl", o.TTL, "fenced-by", o.FencedBy, "if-fields", fields, "returning", o.returning)
	if err != nil {
		return result, err
	}
	r := t.request(method, target, body)
	r.writeCount, r.header = 1, make(http.Header, 8)
	if kind != "" {
		r.header["Content-Type"] = []string{kind}
	}
	if o.IfAbsent {
		r.header.Set("If-None-Match", "*")
	}
	if o.IfVersion != nil {
		r.header.Set("If-Match", `"`+*o.IfVersion+`"`)
	} else if o.IfPresent {
		r.header.Set("If-Match", "*")
	}
	if o.Context != "" {
		r.header.Set("Gamut-Context", o.Context)
	}
	err = t.client.cluster.call(ctx, r, &result)
	if identify(err, t.name, key); err == nil && o.returned != nil {
		*o.returned = result.Item.item(key)
	}
	return result, err
}

func (t *Table) request(method, target string, body []byte) *request {
	return &request{method: method, target: target, body: body, session: t.client.session, isDirect: !t.isOfTx}
}

func (t *Table) itemTarget(key Key, query ...string) (string, error) {
	if key.Partition == "" {
		return "", invalid("a partition key must not be empty", nil)
	}
	if key.Sort == "" && key.Partition[0] != '.' && !strings.ContainsFunc(key.Partition, needsEncoding) {
		return withQuery(t.path+"/items/"+key.Partition, query...), nil
	}
	query = append(query, "encoding", "base64url", "sort", base64URL(key.Sort))
	return withQuery(t.path+"/items/"+base64URL(key.Partition), query...), nil
}

func needsEncoding(r rune) bool {
	isAlphanumeric := ('a' <= r && r <= 'z') || ('A' <= r && r <= 'Z') || ('0' <= r && r <= '9')
	return !isAlphanumeric && !strings.ContainsRune("_:@.-", r)
}

// withQuery appends pairs of names and values to a path, and omits those with an empty value.
func withQuery(path string, query ...string) string {
	separator := "?"
	for i := 0; i < len(query); i += 2 {
		if query[i+1] != "" {
			path += separator + query[i] + "=" + escapeQuery(query[i+1])
			separator = "&"
		}
	}
	return path
}

func escapeQuery(value string) string { return strings.ReplaceAll(url.QueryEscape(value), "+", "%20") }
