package gamutdb

import (
	"context"
	"iter"
	"net/http"
	"net/url"
	"strconv"
)

// Range selects the keys of a scan. The zero value selects all of them.
type Range struct {
	Prefix string
	// Start (inclusive) and End (exclusive) bound the partition keys of a range-partitioned table.
	Start, End string

	within *Key
}

// Within selects the items of one partition key whose sort keys begin with sortPrefix.
func Within(partition, sortPrefix string) Range { return Range{within: &Key{partition, sortPrefix}} }

// IndexRange selects items by the values of the indexed fields: strings, numbers or booleans.
type IndexRange struct {
	// Equal has the values of the leading fields.
	Equal []any
	// Start (inclusive) and End (exclusive) bound the next field. Each is nil or has one value.
	Start, End []any
}

// Page is a page of a scan. It can be empty although more items follow.
type Page struct {
	Items []*Item
	// Token requests the next page. It is empty after the last.
	Token string
}

const pageLimit = 1000

// Scan iterates over all matching items, fetching them page by page. An error ends the iteration.
func (t *Table) Scan(ctx context.Context, keys Range) iter.Seq2[*Item, error] {
	return t.items(ctx, func(token string) (Page, error) { return t.ScanPage(ctx, keys, pageLimit, token) })
}

// ScanPage returns up to limit items. The token is empty for the first page.
func (t *Table) ScanPage(ctx context.Context, keys Range, limit int, token string) (Page, error) {
	var within Key
	if keys.within != nil {
		if within = *keys.within; within.Partition == "" {
			return Page{}, invalid("a partition key must not be empty", nil)
		}
	}
	return t.page(ctx, t.path+"/items", limit, token, "encoding", "base64url",
		"prefix", base64URL(keys.Prefix), "from", base64URL(keys.Start), "to", base64URL(keys.End),
		"within", base64URL(within.Partition), "sort", base64URL(within.Sort))
}

// Query iterates over the items that an index finds. An error ends the iteration.
func (t *Table) Query(ctx context.Context, index string, values IndexRange) iter.Seq2[*Item, error] {
	return t.items(ctx, func(token string) (Page, error) {
		var query []string
		for name, fields := range map[string][]any{"equal": values.Equal, "from": values.Start, "to": values.End} {
			if fields == nil {
				continue
			}
			if len(fields) == 0 {
				return Page{}, invalid("Equal, Start and End must not be empty; use nil to select without one", nil)
			}
			encoded, err := marshal(fields)
			if err != nil {
				return Page{}, err
			}
			if name != "equal" {
				encoded = encoded[1 : len(encoded)-1]
				if len(fields) > 1 || encoded[0] == '[' || encoded[0] == '{' || string(encoded) == "null" {
					return Page{}, invalid("Start and End must each be one string, number or boolean; specify the fields before the range with Equal", nil)
				}
			}
			query = append(query, name, string(encoded))
		}
		if query == nil {
			return Page{}, invalid("specify Equal, Start or End", nil)
		}
		return t.page(ctx, t.path+"/indexes/"+url.PathEscape(index)+"/items", pageLimit, token, query...)
	})
}

func (t *Table) page(ctx context.Context, path string, limit int, token string, query ...string) (Page, error) {
	query = append(query, "limit", strconv.Itoa(limit), "token", token, "level", t.level)
	var found struct {
		Items []*itemJSON
		Token string
	}
	if err := t.client.cluster.call(ctx, t.request(http.MethodGet, withQuery(path, query...), nil), &found); err != nil {
		return Page{}, err
	}
	page := Page{Token: found.Token}
	for _, each := range found.Items {
		page.Items = append(page.Items, each.item(each.key()))
	}
	return page, nil
}

func (t *Table) items(ctx context.Context, read func(token string) (Page, error)) iter.Seq2[*Item, error] {
	return func(yield func(*Item, error) bool) {
		for token := ""; ; {
			page, err := read(token)
			if err != nil {
				yield(nil, err)
				return
			}
			for _, item := range page.Items {
				if failure := t.client.cluster.ended(ctx); failure != nil {
					yield(nil, failure)
					return
				}
				if !yield(item, nil) {
					return
				}
			}
			if token = page.Token; token == "" {
				return
			}
		}
	}
}
