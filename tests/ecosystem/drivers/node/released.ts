// Applications construct these results in their tests. Code for release 0.5.0 must keep compiling.
import { type Changed, type ChangePage, Item, type Key, type Page, type Table } from "gamutdb";

const item = new Item("k", [{ value: 1, version: "v" }]);

export const page: Page<number> = { items: [item] };
export const feed: ChangePage<number> = {
  changes: [{ key: "k", after: item, version: "v", time: new Date(), position: "p" }],
  position: "p",
};

export const changed: Changed = { version: "v", numbers: {} };
export const key: Key = item.key;
export const version = (table: Table<number>): ReturnType<Table["put"]> => table.put(key, 1);

export class Doubled extends Item<number> {
  override get value(): number {
    return 2 * super.value;
  }
}
