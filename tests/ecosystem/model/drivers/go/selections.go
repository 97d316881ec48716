package main

import (
	"cmp"
	"encoding/json"

	"gamutdb"
)

type comparison struct {
	Field     any
	Op, Value string
}

func toPath(path any) gamutdb.FieldPath {
	if dotted, isDotted := path.(string); isDotted {
		return gamutdb.Field(dotted)
	}
	return gamutdb.Path(convert(path.([]any), func(segment any) any {
		if index, isIndex := segment.(float64); isIndex {
			return choose[any](int(index), int64(index), code(index))
		}
		return segment
	})...)
}

func toComparison(each comparison) gamutdb.Comparison {
	path, operand := toPath(each.Field), toDocument(each.Value)
	operands := func() []any {
		return convert(parse[[]json.RawMessage]([]byte(each.Value)), func(text json.RawMessage) any { return toDocument(string(text)) })
	}
	switch each.Op {
	case "eq":
		return path.Eq(operand)
	case "ne":
		return path.Ne(operand)
	case "lt":
		return path.Lt(operand)
	case "lte":
		return path.Lte(operand)
	case "gt":
		return path.Gt(operand)
	case "gte":
		return path.Gte(operand)
	case "in":
		return path.In(operands()...)
	case "notIn":
		return path.NotIn(operands()...)
	}
	return path.Exists(parse[bool]([]byte(each.Value)))
}

// selection applies the options of a call in a random order. It returns nil if there are none.
func (c call) selection() (selected *gamutdb.Selection) {
	for _, option := range random.Perm(4) {
		var next gamutdb.Selection
		switch isFirst := selected == nil; {
		case option == 0 && c.Where != nil && isFirst:
			next = c.table().Where(convert(c.Where, toComparison)...)
		case option == 0 && c.Where != nil:
			next = selected.Where(convert(c.Where, toComparison)...)
		case option == 1 && c.Descending && isFirst:
			next = c.table().Descending()
		case option == 1 && c.Descending:
			next = selected.Descending()
		case option == 2 && c.Select != nil && isFirst:
			next = c.table().Select(convert(c.Select, toPath)...)
		case option == 2 && c.Select != nil:
			next = selected.Select(convert(c.Select, toPath)...)
		case option == 3 && c.hasTotalLimit() && isFirst:
			next = c.table().Limit(c.Limit)
		case option == 3 && c.hasTotalLimit():
			next = selected.Limit(c.Limit)
		default:
			continue
		}
		selected = &next
	}
	return selected
}

func (c call) hasTotalLimit() bool { return c.Limit != 0 && (c.Op == "scan" || c.Op == "query") }

// readSelection is readTable for a call with options.
func readSelection(c call, selected *gamutdb.Selection) (any, error) {
	switch c.Op {
	case "scan":
		return collect(selected.Scan(ctx, c.keyRange()), itemOf, 0)
	case "scan_pages":
		return pages(c, func(limit int, token string) (gamutdb.Page, error) {
			return selected.ScanPage(ctx, c.keyRange(), limit, token)
		})
	case "count":
		return selected.Count(ctx, c.keyRange())
	case "query":
		return collect(selected.Query(ctx, c.Index, c.indexRange()), itemOf, 0)
	case "query_pages":
		return pages(c, func(limit int, token string) (gamutdb.Page, error) {
			return selected.QueryPage(ctx, c.Index, c.indexRange(), limit, token)
		})
	case "query_count":
		return selected.QueryCount(ctx, c.Index, c.indexRange())
	}
	return selected.DeleteRange(ctx, c.keyRange(), c.Token)
}

// readTable executes a call on a range of keys or of an index.
func readTable(c call) (any, error) {
	switch c.Op {
	case "scan":
		return collect(c.table().Scan(ctx, c.keyRange()), itemOf, 0)
	case "scan_pages":
		return pages(c, func(limit int, token string) (gamutdb.Page, error) {
			return c.table().ScanPage(ctx, c.keyRange(), limit, token)
		})
	case "count":
		return c.table().Count(ctx, c.keyRange())
	case "query":
		return collect(c.table().Query(ctx, c.Index, c.indexRange()), itemOf, 0)
	case "query_pages":
		return pages(c, func(limit int, token string) (gamutdb.Page, error) {
			return c.table().QueryPage(ctx, c.Index, c.indexRange(), limit, token)
		})
	case "query_count":
		return c.table().QueryCount(ctx, c.Index, c.indexRange())
	}
	return c.table().DeleteRange(ctx, c.keyRange(), c.Token)
}

func pages(c call, read func(limit int, token string) (gamutdb.Page, error)) (any, error) {
	var all []any
	for token := c.Token; ; {
		page, err := read(cmp.Or(c.Limit, 100), token)
		all = append(all, convert(page.Items, itemOf))
		if token = page.Token; token == "" {
			return all, err
		}
	}
}

func readAll(c call) (any, error) {
	items, err := c.client().ReadAll(ctx, convert(c.Items, func(each call) gamutdb.TableKey {
		return gamutdb.TableKey{Table: each.table(), Key: toKey(each.Key)}
	})...)
	return convert(items, itemOf), err
}
