// The types that applications get. packaging.test.mjs compiles this under each module setting.
import {
  Change,
  type Client,
  decodeKey,
  type ErrorDetails,
  type Item,
  RejectedError,
} from "gamutdb";
import { TestDatabase } from "gamutdb/testing";

export async function use(db: Client = new TestDatabase().db): Promise<unknown[]> {
  const [orders, names] = [db.table<{ total: number }>("orders"), db.table<string>("names")];
  const version: string = await orders.put([7, [new Date(), "a"]], { total: 1 });
  const { item } = await orders.change(7, new Change().add(["total"], 1), { returning: "new" });
  const total: number | undefined = item?.value.total;
  const [order, name] = await db.readAll([
    [orders, 7],
    [names, "a"],
  ]);
  const pair: [number | undefined, string | undefined] = [order?.value.total, name?.value];
  const many: (Item<string> | undefined)[] = await db.readAll(
    [1, 2].map((n) => [names, n] as const),
  );
  const sort: [Date, string] = decodeKey("", ["instant", "uuid"]);
  const details: ErrorDetails = new RejectedError("", "").details;
  await db
    .consumer("c")
    .run(orders, (change) =>
      names.put("a", `${change.after?.value.total}`, { fencedBy: change.lock }),
    );
  await db.transaction(async (tx) => {
    const found: Item<{ total: number }>[] = await tx.scan(orders, { within: 7, limit: 1 });
    // @ts-expect-error A transaction always reads at the linearizable level.
    return [found, await tx.query(orders, "by-total", { equal: 1, level: "eventual" })];
  });
  // @ts-expect-error The value does not have the table's type.
  await orders.put(7, "text");
  // @ts-expect-error There is no such operator.
  orders.scan({ where: { total: { above: 1 } } });
  return [version, total, pair, many, sort, details];
}
