// Sells a television without overselling. Usage: node stock.js ADDRESSES [CREDENTIALS]
import { Change, ConditionError, connect } from "gamutdb";

const [addresses = "localhost:7401", credentials] = process.argv.slice(2);
const db = connect(addresses, { credentials });
const stock = await db.createTable<{ count: number }>("stock", { existOk: true });
const orders = await db.createTable<{ article: string }>("orders", { existOk: true });
await stock.put("tv", { count: 1 });

for (const buyer of ["ann", "bob"]) {
  try {
    await db.transaction((tx) => {
      tx.change(stock, "tv", new Change().add("count", -1, { atLeast: 0 }));
      tx.put(orders, buyer, { article: "tv" });
    });
    console.log(`${buyer} bought a tv`);
  } catch (error) {
    if (!(error instanceof ConditionError)) throw error;
    console.log(`sold out for ${buyer}`);
  }
}
await db.close();
