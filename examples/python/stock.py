"""Sells a television without overselling. Usage: stock.py ADDRESSES [CREDENTIALS]"""

import sys

import gamutdb
from gamutdb import Change

security: gamutdb.ConnectOptions = {"credentials": sys.argv[2]} if len(sys.argv) > 2 else {}

with gamutdb.connect(sys.argv[1], **security) as db:
    stock = db.create_table("stock", exist_ok=True)
    orders = db.create_table("orders", exist_ok=True)
    stock.put("tv", {"count": 1})

    def buy(tx: gamutdb.Transaction, buyer: str) -> None:
        tx.change(stock, "tv", Change().add("count", -1, at_least=0))
        tx.put(orders, buyer, {"article": "tv"})

    db.transaction(lambda tx: buy(tx, "ann"))
    print("ann bought a tv")
    try:
        db.transaction(lambda tx: buy(tx, "bob"))
    except gamutdb.ConditionError:
        print("sold out for bob")
