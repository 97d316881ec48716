package gamutdb

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"slices"
)

// Index is the definition of a secondary index.
type Index struct {
	Name string `json:"name"`
	// Fields are dotted paths, in sort order.
	Fields []string `json:"fields"`
	// Scope is "local" or "global". The default is "local", unless the index is synchronous.
	Scope string `json:"scope,omitempty"`
	// Synchronous makes a global index that is updated in the same commit as its documents.
	Synchronous bool `json:"synchronous,omitempty"`
	// Unique makes a synchronous index that rejects duplicates with a DuplicateValueError.
	Unique bool `json:"unique,omitempty"`
	// State is reported for a synchronous index: "building", "conflicts" or "ready". Queries require
	// "ready".
	State string `json:"state,omitempty"`
	// Indexed is the number of items that the build has processed. Only WaitForIndex reports it.
	Indexed int64 `json:"indexed,omitempty"`
	// Percent is an estimate of the completed share of the build, reported with Indexed.
	Percent int `json:"percent,omitempty"`
}

// Duplicate lists documents that prevent a synchronous index from becoming ready.
type Duplicate struct {
	// Values has the value of each indexed field, which all of the documents have. Numbers have the
	// type json.Number.
	Values []any
	Keys   []Key
	// MoreKeys reports that more documents have these values than the 100 in Keys.
	MoreKeys bool
	// Oversized reports that the documents are instead too large for the index. Values is then empty.
	Oversized bool
}

// definition returns an index with its defaults, and without its progress.
func (i Index) definition() Index {
	if i.Synchronous = i.Synchronous || i.Unique; i.Synchronous {
		i.Scope = cmp.Or(i.Scope, "global")
	}
	i.Scope, i.State, i.Indexed, i.Percent = cmp.Or(i.Scope, "local"), "", 0, 0
	return i
}

// CreateIndex creates an index. It fails with the code index_exists if the name is in use, except
// by an identical synchronous index. For a synchronous or unique index, it ends with WaitForIndex.
func (t *Table) CreateIndex(ctx context.Context, index Index) error {
	if err := t.StartIndex(ctx, index); err != nil {
		return err
	}
	return t.waitAfterCreation(ctx, index.definition())
}

// StartIndex is CreateIndex, but does not wait for the build of a synchronous index.
func (t *Table) StartIndex(ctx context.Context, index Index) error {
	return t.addIndex(ctx, index.definition(), "")
}

// CreateIndexIfAbsent is CreateIndex, but accepts an existing index with the same definition.
func (t *Table) CreateIndexIfAbsent(ctx context.Context, index Index) error {
	index = index.definition()
	isSame := func(found Index) bool {
		return found.Name == index.Name && found.Scope == index.Scope && slices.Equal(found.Fields, index.Fields) &&
			found.Synchronous == index.Synchronous && found.Unique == index.Unique
	}
	// Unlike an attempt to create the index, listing needs no administrator.
	found, err := t.Indexes(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(found, isSame) {
		if err := t.addIndex(ctx, index, "index_exists"); err != nil {
			return err
		}
		if found, err = t.Indexes(ctx); err != nil {
			return unknown("the index may have been created: "+reasonOf(err), err)
		}
	}
	if !slices.ContainsFunc(found, isSame) {
		reason := fmt.Sprintf("index %s of table %s exists with another definition", index.Name, t.name)
		return &Error{Outcome: "refused", Code: "index_exists", Reason: reason, Advice: "drop it, or use another name"}
	}
	return t.waitAfterCreation(ctx, index)
}

func (t *Table) addIndex(ctx context.Context, index Index, tolerated string) error {
	r := t.client.catalogRequest(http.MethodPost, t.path+"/indexes", tolerated)
	if index.Synchronous {
		r.target, r.startsJob = r.target+"?waitMillis=0", true
	}
	// After duplicate_value, the index exists, and its build has already found conflicts.
	if err := t.client.sendJSON(ctx, r, index); !hasCode(err, "duplicate_value") {
		return err
	}
	return nil
}

func (t *Table) waitAfterCreation(ctx context.Context, index Index) error {
	if !index.Synchronous {
		return nil
	}
	err := t.WaitForIndex(ctx, index.Name, nil)
	if err == nil || hasCode(err, "duplicate_value") {
		return err
	}
	// Wrapping err would make the result match ErrRejected.
	return unknown(fmt.Sprintf("index %s was created, but may not be ready: %s", index.Name, reasonOf(err)), ctx.Err())
}

// WaitForIndex waits until a synchronous index is ready or the context ends. Unless progress is nil,
// it receives the index at least once, and about twice a second during a long build.
//
// If existing documents conflict, the error matches ErrDuplicateValue. The index remains, and becomes
// ready once those in IndexDuplicates are repaired.
func (t *Table) WaitForIndex(ctx context.Context, name string, progress func(Index)) error {
	for polls := 0; ; polls++ {
		index, err := t.describeIndex(ctx, name)
		if err != nil {
			return err
		}
		if progress != nil {
			progress(index)
		}
		switch index.State {
		case "", "ready":
			return nil
		case "conflicts": // After the last repair, this remains until the build checks the index again.
			for first, err := range t.IndexDuplicates(ctx, name) {
				if err != nil {
					return err
				}
				return t.conflictError(name, first)
			}
		}
		sleep(ctx, backoff(polls+2))
	}
}

func (t *Table) conflictError(index string, example Duplicate) error {
	problem := "have the same values"
	if example.Oversized {
		problem = "are too large for it"
	}
	keys := example.Keys[:min(2, len(example.Keys))]
	return &Error{
		Outcome: "refused", Code: "duplicate_value", Table: t.name, Index: index,
		Reason: fmt.Sprintf("index %s of table %s is not ready: documents %s, such as %q", index, t.name, problem, keys),
		Advice: "repair those that IndexDuplicates lists",
	}
}

// IndexDuplicates iterates over the conflicts that prevent an index from becoming ready. An error ends
// the iteration.
func (t *Table) IndexDuplicates(ctx context.Context, name string) iter.Seq2[Duplicate, error] {
	return func(yield func(Duplicate, error) bool) {
		for token := ""; ; {
			page, next, err := t.duplicatesPage(ctx, name, token)
			if err != nil {
				yield(Duplicate{}, err)
				return
			}
			for _, each := range page {
				if !yield(each, nil) {
					return
				}
			}
			if token = next; token == "" {
				return
			}
		}
	}
}

func (t *Table) duplicatesPage(ctx context.Context, name, token string) (page []Duplicate, next string, _ error) {
	target := withQuery(t.indexPath(name)+"/duplicates", "token", token)
	// One duplicate takes many round trips.
	r := &request{method: http.MethodGet, target: target, attemptTimeout: t.client.cluster.timeout()}
	received, err := t.client.cluster.send(ctx, r)
	if err != nil {
		return nil, "", err
	}
	var found struct {
		Duplicates []struct {
			Duplicate
			Keys []keyJSON
		}
		Token string
	}
	if err := (Sibling{Data: received.body}).Decode(&found); err != nil {
		return nil, "", unavailable("invalid response: "+err.Error(), err)
	}
	for _, each := range found.Duplicates {
		for _, key := range each.Keys {
			each.Duplicate.Keys = append(each.Duplicate.Keys, key.key())
		}
		page = append(page, each.Duplicate)
	}
	return page, found.Token, nil
}

func (t *Table) describeIndex(ctx context.Context, name string) (index Index, err error) {
	err = t.client.cluster.call(ctx, &request{method: http.MethodGet, target: t.indexPath(name)}, &index)
	return index, err
}

// Indexes returns the definitions of the table's indexes.
func (t *Table) Indexes(ctx context.Context) ([]Index, error) {
	var found struct{ Indexes []Index }
	err := t.client.cluster.call(ctx, &request{method: http.MethodGet, target: t.path + "/indexes"}, &found)
	return found.Indexes, err
}

// DropIndex deletes an index. It fails with the code no_such_index if there is none.
func (t *Table) DropIndex(ctx context.Context, name string) error {
	return t.client.changeCatalog(ctx, http.MethodDelete, t.indexPath(name), nil, "")
}

// DropIndexIfExists is DropIndex, but succeeds if the index does not exist.
func (t *Table) DropIndexIfExists(ctx context.Context, name string) error {
	return t.client.changeCatalog(ctx, http.MethodDelete, t.indexPath(name), nil, "no_such_index")
}

func (t *Table) indexPath(name string) string { return t.path + "/indexes/" + url.PathEscape(name) }
