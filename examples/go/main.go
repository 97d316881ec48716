// Command stock sells a television without overselling. Usage: stock ADDRESSES [CREDENTIALS]
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"

	"gamutdb"
)

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: stock ADDRESSES [CREDENTIALS]")
	}
	config := gamutdb.Config{Addresses: os.Args[1:2]}
	if len(os.Args) > 2 {
		config.Credentials = os.Args[2]
	}
	if err := run(context.Background(), config); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, config gamutdb.Config) error {
	db, err := gamutdb.Connect(config)
	if err != nil {
		return err
	}
	defer db.Close()
	stock, err := db.OpenTable(ctx, "stock", nil)
	if err != nil {
		return err
	}
	orders, err := db.OpenTable(ctx, "orders", nil)
	if err != nil {
		return err
	}
	if _, err := stock.Put(ctx, gamutdb.K("tv"), map[string]int{"count": 1}); err != nil {
		return err
	}
	for _, buyer := range []string{"ann", "bob"} {
		err := db.Transact(ctx, func(tx *gamutdb.Tx) error {
			tx.Change(stock, gamutdb.K("tv"), []gamutdb.Step{gamutdb.Add("count", -1).AtLeast(0)})
			tx.Put(orders, gamutdb.K(buyer), map[string]string{"article": "tv"})
			return nil
		})
		switch {
		case err == nil:
			fmt.Println(buyer, "bought a tv")
		case errors.Is(err, gamutdb.ErrCondition):
			fmt.Println("sold out for", buyer)
		default:
			return err
		}
	}
	return nil
}
