package gamutdb

import (
	"context"
	"iter"
	"math"
	"net/http"
	"slices"
	"strconv"
)

// Selection is a table with a filter, order, projection or limit for its scans and queries. The
// nodes evaluate them. It is immutable, and safe for concurrent use.
type Selection struct {
	table        *Table
	where        filter
	isDescending bool
	// fields is nil unless there is a projection.
	fields []any
	limit  *int
}

// Where selects the documents that satisfy all the comparisons.
func (t *Table) Where(comparisons ...Comparison) Selection { return t.all().Where(comparisons...) }

// Descending reverses the order. A scan of a hash-partitioned table requires Within for it.
func (t *Table) Descending() Selection { return t.all().Descending() }

// Select returns only the given fields of each document.
func (t *Table) Select(fields ...FieldPath) Selection { return t.all().Select(fields...) }

// Limit ends a Scan or Query after the given number of items, which must be positive.
func (t *Table) Limit(count int) Selection { return t.all().Limit(count) }

func (t *Table) all() Selection { return Selection{table: t} }

// Where adds comparisons that documents must satisfy. See Table.Where.
func (s Selection) Where(comparisons ...Comparison) Selection {
	s.where = s.where.and(comparisons)
	return s
}

// Descending reverses the order. See Table.Descending.
func (s Selection) Descending() Selection {
	s.isDescending = true
	return s
}

// Select replaces the fields to return. See Table.Select.
func (s Selection) Select(fields ...FieldPath) Selection {
	s.fields = make([]any, len(fields))
	for i, field := range fields {
		s.fields[i] = field.json
	}
	return s
}

// Limit replaces the number of items after which a Scan or Query ends. See Table.Limit.
func (s Selection) Limit(count int) Selection {
	s.limit = &count
	return s
}

// Scan is Table.Scan for the selected items.
func (s Selection) Scan(ctx context.Context, keys Range) iter.Seq2[*Item, error] {
	return s.items(ctx, s.table.scanSource(keys))
}

// ScanPage is Table.ScanPage for the selected items. A token is valid only with the same range,
// order and filter.
func (s Selection) ScanPage(ctx context.Context, keys Range, limit int, token string) (Page, error) {
	return s.page(ctx, s.table.scanSource(keys), limit, token)
}

// Count is Table.Count for the selected items.
func (s Selection) Count(ctx context.Context, keys Range) (int64, error) {
	return s.count(ctx, s.table.scanSource(keys))
}

// Query is Table.Query for the selected items.
func (s Selection) Query(ctx context.Context, index string, values IndexRange) iter.Seq2[*Item, error] {
	return s.items(ctx, s.table.querySource(index, values))
}

// QueryPage is Table.QueryPage for the selected items. A token is valid only with the same range,
// order and filter.
func (s Selection) QueryPage(ctx context.Context, index string, values IndexRange, limit int, token string) (Page, error) {
	return s.page(ctx, s.table.querySource(index, values), limit, token)
}

// QueryCount is Table.QueryCount for the selected items.
func (s Selection) QueryCount(ctx context.Context, index string, values IndexRange) (int64, error) {
	return s.count(ctx, s.table.querySource(index, values))
}

// parameters returns the query parameters for the selected items of a source.
func (s Selection) parameters(from source) ([]string, error) {
	query, err := from.parameters()
	if err != nil {
		return nil, err
	}
	if s.limit != nil {
		return nil, invalid("Limit applies only to Scan and Query", nil)
	}
	where, err := s.where.parameter()
	if err != nil {
		return nil, err
	}
	if s.isDescending {
		query = append(query, "descending", "true")
	}
	var fields []byte
	if s.fields != nil {
		fields, err = marshal(s.fields)
	}
	return append(query, "where", where, "select", string(fields)), err
}

type pageJSON struct {
	Items []*itemJSON
	Count int64
	Token string
}

func (s Selection) read(ctx context.Context, from source, more ...string) (found pageJSON, _ error) {
	query, err := s.parameters(from)
	if err != nil {
		return found, err
	}
	target := withQuery(from.path, slices.Concat(query, more, []string{"level", s.table.level})...)
	err = s.table.client.cluster.call(ctx, s.table.request(http.MethodGet, target, nil), &found)
	return found, err
}

func (s Selection) page(ctx context.Context, from source, limit int, token string) (Page, error) {
	found, err := s.read(ctx, from, "limit", strconv.Itoa(limit), "token", token)
	if err != nil {
		return Page{}, err
	}
	page := Page{Token: found.Token}
	for _, each := range found.Items {
		page.Items = append(page.Items, each.item(each.key()))
	}
	return page, nil
}

func (s Selection) count(ctx context.Context, from source) (total int64, _ error) {
	for token := ""; ; {
		found, err := s.read(ctx, from, "count", "true", "token", token)
		if err != nil {
			return 0, err
		}
		if total, token = total+found.Count, found.Token; token == "" {
			return total, nil
		}
	}
}

func (s Selection) items(ctx context.Context, from source) iter.Seq2[*Item, error] {
	limit := math.MaxInt
	if s.limit != nil {
		limit, s.limit = *s.limit, nil
	}
	return func(yield func(*Item, error) bool) {
		for left, token := limit, ""; ; {
			page, err := s.page(ctx, from, min(left, pageLimit), token)
			if err != nil {
				yield(nil, err)
				return
			}
			for _, item := range page.Items {
				if failure := s.table.client.cluster.ended(ctx); failure != nil {
					yield(nil, failure)
					return
				}
				if left--; !yield(item, nil) || left == 0 {
					return
				}
			}
			if token = page.Token; token == "" {
				return
			}
		}
	}
}
