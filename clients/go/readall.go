package gamutdb

import (
	"context"
	"net/http"
)

// TableKey identifies an item of a table.
type TableKey struct {
	Table *Table
	Key   Key
}

// ReadAll reads up to 500 items as they were at one point in time, from tables that support
// transactions. It returns them in the given order, with nil for an item that does not exist.
// Unlike a transaction, it does not fail because of concurrent writes.
func (c *Client) ReadAll(ctx context.Context, keys ...TableKey) (_ []*Item, err error) {
	wanted := make([]slot, len(keys))
	for i, each := range keys {
		wanted[i] = slot{Table: each.Table.name, keyJSON: each.Key.json()}
	}
	r := &request{method: http.MethodPost, target: "/v1/read-all", session: c.session, isDirect: true}
	if r.body, err = marshal(map[string]any{"items": wanted}); err != nil {
		return nil, err
	}
	var found struct{ Results []resultJSON }
	if err := c.cluster.call(ctx, r, &found); err != nil {
		return nil, err
	}
	if len(found.Results) != len(keys) {
		return nil, unavailable("invalid response to a consistent read", nil)
	}
	items := make([]*Item, len(keys))
	for i, each := range found.Results {
		if each.Found {
			items[i] = each.item(keys[i].Key)
		}
	}
	return items, nil
}
