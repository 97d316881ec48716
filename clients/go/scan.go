package gamutdb

import (
	"context"
	"iter"
)

// Range selects the keys of a scan. The zero value selects all of them.
type Range struct {
	Prefix string
	// Start (inclusive) and End (exclusive) bound the partition keys of a range-partitioned table.
	Start, End string

	within                          *Key
	sortStart, sortEnd              string
	hasSortStart, hasSortEnd, isAll bool
}

// All selects all keys. Unlike the zero Range, it is valid for DeleteRange.
func All() Range { return Range{isAll: true} }

// Within selects the items of one partition key whose sort keys begin with sortPrefix.
func Within(partition, sortPrefix string) Range { return Range{within: &Key{partition, sortPrefix}} }

// SortStart narrows a range from Within to the sort keys that are at least start.
func (r Range) SortStart(start string) Range {
	r.sortStart, r.hasSortStart = start, true
	return r
}

// SortEnd narrows a range from Within to the sort keys that are less than end.
func (r Range) SortEnd(end string) Range {
	r.sortEnd, r.hasSortEnd = end, true
	return r
}

// checkDeleted rejects an empty bound, which usually comes from an unset variable and widens the
// range. For the other lower bounds, the empty string is the way to omit them.
func (r Range) checkDeleted() error {
	if r.hasSortStart && r.sortStart == "" {
		return invalid("SortStart must not be empty in a range delete", nil)
	}
	return nil
}

// IndexRange selects items by the values of the indexed fields: strings, numbers or booleans.
type IndexRange struct {
	// Equal has the values of the leading fields, in the types in which they are stored.
	Equal []any
	// Start (inclusive) and End (exclusive) bound the next field. Each is nil or has one value.
	// A time.Time is compared as a Timestamp, because only that form sorts chronologically.
	Start, End []any
}

// Page is a page of a scan or query. It can be empty although more items follow.
type Page struct {
	Items []*Item
	// Token requests the next page. It is empty after the last.
	Token string
}

const pageLimit = 1000

// Scan iterates over all matching items, fetching them page by page. An error ends the iteration.
func (t *Table) Scan(ctx context.Context, keys Range) iter.Seq2[*Item, error] {
	return t.all().Scan(ctx, keys)
}

// ScanPage returns up to limit items. The token is empty for the first page.
func (t *Table) ScanPage(ctx context.Context, keys Range, limit int, token string) (Page, error) {
	return t.all().ScanPage(ctx, keys, limit, token)
}

// Count returns the number of items in a range. The nodes count them page by page.
func (t *Table) Count(ctx context.Context, keys Range) (int64, error) {
	return t.all().Count(ctx, keys)
}

// Query iterates over the items that an index finds. An error ends the iteration.
func (t *Table) Query(ctx context.Context, index string, values IndexRange) iter.Seq2[*Item, error] {
	return t.all().Query(ctx, index, values)
}

// QueryPage returns up to limit items that an index finds. The token is empty for the first page.
func (t *Table) QueryPage(ctx context.Context, index string, values IndexRange, limit int, token string) (Page, error) {
	return t.all().QueryPage(ctx, index, values, limit, token)
}

// QueryCount returns the number of items that an index finds.
func (t *Table) QueryCount(ctx context.Context, index string, values IndexRange) (int64, error) {
	return t.all().QueryCount(ctx, index, values)
}

// source is a range of a table or index. Its parameters are pairs of names and values.
type source struct {
	path       string
	parameters func() ([]string, error)
}

func (t *Table) scanSource(keys Range) source { return source{t.path + "/items", keys.parameters} }

func (t *Table) querySource(index string, values IndexRange) source {
	return source{t.indexPath(index) + "/items", values.parameters}
}

func (r Range) parameters() ([]string, error) {
	var within Key
	if r.within != nil {
		if within = *r.within; within.Partition == "" {
			return nil, invalid("a partition key must not be empty", nil)
		}
	} else if r.sortStart != "" || r.hasSortEnd {
		return nil, invalid("SortStart and SortEnd apply to one partition key; specify it with Within", nil)
	}
	if r.hasSortEnd && r.sortEnd == "" {
		return nil, invalid("SortEnd must not be empty; omit it to continue to the last sort key", nil)
	}
	return []string{
		"encoding", "base64url", "prefix", base64URL(r.Prefix), "from", base64URL(r.Start), "to", base64URL(r.End),
		"within", base64URL(within.Partition), "sort", base64URL(within.Sort),
		"sort-from", base64URL(r.sortStart), "sort-to", base64URL(r.sortEnd),
	}, nil
}

func (r IndexRange) parameters() (query []string, _ error) {
	for name, fields := range map[string][]any{"equal": r.Equal, "from": r.Start, "to": r.End} {
		if fields == nil {
			continue
		}
		if len(fields) == 0 {
			return nil, invalid("Equal, Start and End must not be empty; use nil to select without one", nil)
		}
		if bound, isTime := sortable(fields[0]); isTime && name != "equal" && len(fields) == 1 {
			fields = []any{bound}
		}
		encoded, err := marshal(fields)
		if err != nil {
			return nil, err
		}
		if name != "equal" {
			encoded = encoded[1 : len(encoded)-1]
			if len(fields) > 1 || encoded[0] == '[' || encoded[0] == '{' || string(encoded) == "null" {
				return nil, invalid("Start and End must each be one string, number or boolean; specify the fields before the range with Equal", nil)
			}
		}
		query = append(query, name, string(encoded))
	}
	if query == nil {
		return nil, invalid("specify Equal, Start or End", nil)
	}
	return query, nil
}
