package gamutdb

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

const transactionKeysMax = 500

// Selector is a *Table, or a Selection of one.
type Selector interface{ all() Selection }

func (s Selection) all() Selection { return s }

// Scan returns the items of a range. The transaction commits only if the scan would still return
// exactly these.
//
// The results count toward the transaction's 500 keys. Scan fails with the code limit_exceeded if
// there are more, and with invalid_request if an earlier write of the transaction could change them.
func (tx *Tx) Scan(ctx context.Context, from Selector, keys Range) ([]*Item, error) {
	r := &rangeRead{Prefix: []byte(keys.Prefix), Start: []byte(keys.Start), End: []byte(keys.End)}
	if keys.within != nil {
		r.Within, r.SortPrefix = []byte(keys.within.Partition), []byte(keys.within.Sort)
		r.SortStart, r.SortEnd = []byte(keys.sortStart), []byte(keys.sortEnd)
	}
	return tx.readRange(ctx, from.all(), from.all().table.scanSource(keys), r)
}

// Query returns the items that a local or synchronous index finds, with the guarantees and limits of
// Scan. After a query of an asynchronous global index, the transaction is rejected.
func (tx *Tx) Query(ctx context.Context, from Selector, index string, values IndexRange) ([]*Item, error) {
	query, err := values.parameters()
	if err != nil {
		return nil, err
	}
	r := &rangeRead{Index: index}
	members := map[string]*json.RawMessage{"equal": &r.Equal, "from": &r.From, "to": &r.To}
	for pair := range slices.Chunk(query, 2) {
		*members[pair[0]] = json.RawMessage(pair[1])
	}
	return tx.readRange(ctx, from.all(), from.all().table.querySource(index, values), r)
}

// DeleteRange deletes the items that Scan returns, and returns their number. To delete all items,
// specify All instead of the zero Range. Of the options of a Selection, only Where applies.
func (tx *Tx) DeleteRange(ctx context.Context, from Selector, keys Range) (int64, error) {
	s := from.all()
	if s.isDescending || s.fields != nil || s.limit != nil {
		return 0, invalid("Descending, Select and Limit do not apply to DeleteRange", nil)
	}
	if err := keys.checkDeleted(); err != nil {
		return 0, err
	}
	if keys.isAll == (keys.within != nil || keys.Prefix+keys.Start+keys.End != "") {
		return 0, invalid("specify either a range of keys, or All for the whole table", nil)
	}
	items, err := tx.Scan(ctx, s, keys)
	for _, item := range items {
		tx.Delete(s.table, item.Key)
	}
	return int64(len(items)), err
}

// rangeRead is a scan or query of a transaction, in the form of the HTTP API.
type rangeRead struct {
	Table      string          `json:"table"`
	Prefix     []byte          `json:"prefixBase64,omitempty"`
	Start      []byte          `json:"fromBase64,omitempty"`
	End        []byte          `json:"toBase64,omitempty"`
	Within     []byte          `json:"withinBase64,omitempty"`
	SortPrefix []byte          `json:"sortBase64,omitempty"`
	SortStart  []byte          `json:"sortFromBase64,omitempty"`
	SortEnd    []byte          `json:"sortToBase64,omitempty"`
	Index      string          `json:"index,omitempty"`
	Equal      json.RawMessage `json:"equal,omitempty"`
	From       json.RawMessage `json:"from,omitempty"`
	To         json.RawMessage `json:"to,omitempty"`
	Where      json.RawMessage `json:"where,omitempty"`
	Descending bool            `json:"descending,omitempty"`
	// Limit is 0 unless the read has stopped at its limit.
	Limit  int   `json:"limit,omitempty"`
	IfOnly []int `json:"ifOnly"`

	keys []Key
	// lastDocument is that of the last result, if Limit is set and there is no projection.
	lastDocument any
}

func (tx *Tx) readRange(ctx context.Context, s Selection, from source, r *rangeRead) (items []*Item, err error) {
	if tx.hasEnded.Load() {
		return nil, invalid(txEnded, nil)
	}
	if r.Where, err = s.where.encode(); err != nil {
		return nil, err
	}
	r.Table, r.Descending = s.table.name, s.isDescending
	s.table = tx.table(r.Table)
	limit := transactionKeysMax + 1
	if s.limit != nil {
		limit = min(limit, *s.limit)
	}
	for item, err := range s.Limit(limit).items(ctx, from) {
		if err != nil {
			return nil, err
		}
		if len(item.Siblings) > 1 {
			return nil, siblingsInTransaction(r.Table)
		}
		items, r.keys = append(items, item), append(r.keys, item.Key)
	}
	if len(items) == limit {
		if r.Limit = limit; s.fields == nil {
			r.lastDocument = decodeJSON(items[limit-1].Siblings[0].Data)
		}
	}
	if tx.hasEnded.Load() {
		return nil, invalid(txEnded, nil)
	}
	if err := tx.checkRange(ctx, r); err != nil {
		return nil, err
	}
	for _, item := range items {
		value := item.Siblings[0]
		value.Data = slices.Clone(value.Data)
		if err := tx.record(tx.slot(s.table, item.Key), &value, s.fields != nil); err != nil {
			return nil, err
		}
	}
	tx.ranges = append(tx.ranges, r)
	return items, nil
}

// checkRange rejects a range with too many results, or one that the buffered writes would change.
func (tx *Tx) checkRange(ctx context.Context, r *rangeRead) error {
	results := map[slotKey]bool{}
	for _, key := range r.keys {
		results[slotKey{r.Table, key}] = true
	}
	count := len(results)
	var index Index
	for _, s := range tx.slots {
		isAffected := results[slotKey{s.Table, s.key()}]
		if !isAffected && (s.isRead || s.isWritten) {
			count++
		}
		if !s.isWritten || s.Table != r.Table {
			continue
		}
		if !isAffected && !s.Delete && r.coversKey(s.key()) {
			written, err := tx.Get(ctx, tx.table(r.Table), s.key())
			if err == nil && r.Index != index.Name {
				index, err = tx.table(r.Table).describeIndex(ctx, r.Index)
			}
			if err != nil {
				return err
			}
			isAffected = r.coversValue(written.Siblings[0], index.Fields)
		}
		if isAffected {
			return s.blame(invalid("its earlier write could change the results of a range; read the range first", nil))
		}
	}
	if count > transactionKeysMax {
		reason := fmt.Sprintf("with the results from table %s, the transaction would have more than %d keys", r.Table, transactionKeysMax)
		return &Error{Outcome: "refused", Code: "limit_exceeded", Reason: reason, Advice: "specify a limit or a narrower range"}
	}
	return nil
}

// coversKey reports whether an item with this key can be a result, given a suitable value.
func (r *rangeRead) coversKey(key Key) bool {
	isWithin := func(part string, prefix, start, end []byte) bool {
		return strings.HasPrefix(part, string(prefix)) && part >= string(start) && (len(end) == 0 || part < string(end))
	}
	if !isWithin(key.Partition, r.Prefix, r.Start, r.End) || !isWithin(key.Sort, r.SortPrefix, r.SortStart, r.SortEnd) ||
		(len(r.Within) > 0 && key.Partition != string(r.Within)) {
		return false
	}
	// Other scans may be of a hash-partitioned table, whose order the client does not know.
	isSorted := r.Descending || len(r.Within)+len(r.Start)+len(r.End) > 0
	if r.Index != "" || r.Limit == 0 || !isSorted {
		return true
	}
	last := r.keys[len(r.keys)-1]
	return r.Descending == (cmp.Or(cmp.Compare(key.Partition, last.Partition), cmp.Compare(key.Sort, last.Sort)) > 0)
}

// coversValue reports whether an item with this value can be a result. The fields are the index's.
func (r *rangeRead) coversValue(value Sibling, fields []string) bool {
	if !value.IsDocument {
		return r.Where == nil && r.Index == ""
	}
	document := decodeJSON(value.Data)
	if where, _ := decodeJSON(r.Where).([]any); !matches(where, document) {
		return false
	}
	if r.Index == "" {
		return true
	}
	earlier, later := r.entries(document, fields), r.entries(r.lastDocument, fields)
	if earlier == nil || later == nil {
		return earlier != nil
	}
	if r.Descending {
		earlier, later = later, earlier
	}
	for i := range fields {
		least, greatest := slices.MinFunc(earlier[i], compareValues), slices.MaxFunc(later[i], compareValues)
		if isTruncated(least) && isTruncated(greatest) {
			break
		}
		if order := compareValues(least, greatest); order != 0 {
			return order < 0
		}
	}
	return true
}

// entries returns the values within the range of each indexed field, or nil if a field has none.
func (r *rangeRead) entries(document any, fields []string) (entries [][]any) {
	equal, _ := decodeJSON(r.Equal).([]any)
	from, to := decodeJSON(r.From), decodeJSON(r.To)
	boundType := max(typeRank(from), typeRank(to))
	for i, field := range fields {
		values := slices.DeleteFunc(indexValues(document, strings.Split(field, ".")), func(value any) bool {
			if i < len(equal) {
				return compareValues(value, equal[i]) != 0
			}
			return i == len(equal) && boundType != 0 && (typeRank(value) != boundType ||
				(from != nil && compareValues(value, from) < 0) || (to != nil && compareValues(value, to) >= 0))
		})
		if len(values) == 0 {
			return nil
		}
		entries = append(entries, values)
	}
	return entries
}
