package gamutdb

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"time"
)

// Document is an item whose value has been decoded.
type Document[T any] struct {
	Key     Key
	Value   T
	Version string
	// Expires is zero if the value never expires.
	Expires time.Time
}

// Documents is a handle for a table whose values have the type T. It is safe for concurrent use.
type Documents[T any] struct {
	table      *Table
	usesFloats bool
}

// Typed returns a handle that encodes and decodes the values of a table with encoding/json.
func Typed[T any](table *Table) *Documents[T] { return &Documents[T]{table: table} }

// WithFloats returns a handle that decodes every number in an interface value as a float64, which
// can round it, instead of as a json.Number.
func (d *Documents[T]) WithFloats() *Documents[T] { return &Documents[T]{d.table, true} }

// Get returns a document, or an error that matches ErrNotFound or ErrSiblings.
func (d *Documents[T]) Get(ctx context.Context, key Key) (Document[T], error) {
	item, err := d.table.Get(ctx, key)
	if err != nil {
		return Document[T]{}, err
	}
	return d.Decode(item)
}

// Put stores a value as JSON. It returns the new version.
func (d *Documents[T]) Put(ctx context.Context, key Key, value T, options ...WriteOption) (string, error) {
	// With a pointer, encoding/json also finds the marshal methods that have pointer receivers.
	return d.table.Put(ctx, key, &value, options...)
}

// Decode decodes an item of a transaction, batch, page or change feed. Its error matches
// ErrNotFound if the item is nil, and ErrSiblings if it has several values.
func (d *Documents[T]) Decode(item *Item) (Document[T], error) {
	if item == nil {
		return Document[T]{}, notFound()
	}
	value, err := item.Value()
	document := Document[T]{Key: item.Key, Version: value.Version, Expires: value.Expires}
	if err == nil && d.usesFloats {
		err = json.Unmarshal(value.Data, &document.Value)
	} else if err == nil {
		err = value.Decode(&document.Value)
	}
	if err != nil {
		return Document[T]{}, fmt.Errorf("gamut: cannot decode key %q of table %s: %w", item.Key, d.table.name, err)
	}
	return document, nil
}

// DecodeAll decodes the items of a scan or query. An error ends the iteration.
func (d *Documents[T]) DecodeAll(items iter.Seq2[*Item, error]) iter.Seq2[Document[T], error] {
	return func(yield func(Document[T], error) bool) {
		for item, err := range items {
			var document Document[T]
			if err == nil {
				document, err = d.Decode(item)
			}
			if !yield(document, err) || err != nil {
				return
			}
		}
	}
}
