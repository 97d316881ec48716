package main

import (
	"errors"

	"gamutdb"
)

func transaction(c call) (any, error) {
	var reads []any
	put := c.Put
	err := c.client().Transact(ctx, func(tx *gamutdb.Tx) error {
		reads = []any{}
		for _, step := range parse[[]call](c.Steps) {
			found, err := runStep(tx, step)
			if err != nil {
				return err
			}
			reads = append(reads, found...)
		}
		if put != nil {
			other := must(gamutdb.Connect(config))
			defer other.Close()
			must(other.Table(put.Table).Put(ctx, toKey(put.Key), toValue(put.Value)))
			put = nil
		} else if c.Put != nil {
			return nil
		}
		if c.Abort {
			return errAborted
		}
		return nil
	})
	return reads, err
}

// runStep returns the one result of a read, and none for a write.
func runStep(tx *gamutdb.Tx, step call) ([]any, error) {
	switch table, key := step.table(), toKey(step.Key); step.Op {
	case "get":
		item, err := tx.Get(ctx, table, key)
		if errors.Is(err, gamutdb.ErrNotFound) {
			err = nil
		}
		return []any{onlyValueOf(item)}, err
	case "get_many":
		items, err := tx.GetMany(ctx, table, convert(step.Keys, toKey))
		return []any{convert(items, onlyValueOf)}, err
	case "scan":
		items, err := tx.Scan(ctx, step.selector(), step.keyRange())
		return []any{convert(items, itemOf)}, err
	case "query":
		items, err := tx.Query(ctx, step.selector(), step.Index, step.indexRange())
		return []any{convert(items, itemOf)}, err
	case "delete_range":
		count, err := tx.DeleteRange(ctx, step.selector(), step.keyRange())
		return []any{count}, err
	case "put":
		tx.Put(table, key, toValue(step.Value), step.writeOptions()...)
	case "delete":
		tx.Delete(table, key, step.writeOptions()...)
	case "change":
		tx.Change(table, key, step.changeSteps(), step.writeOptions()...)
	}
	return nil, nil
}

func bypassTransaction(c call) (any, error) {
	settings := config
	settings.StrictTransactions = c.IsStrict
	db := must(gamutdb.Connect(settings))
	defer db.Close()
	var item *gamutdb.Item
	err := db.Transact(ctx, func(*gamutdb.Tx) (err error) {
		item, err = db.Table(c.Table).Get(ctx, toKey(c.Key))
		return err
	})
	return itemOf(item), err
}
