export { Client, connect } from "./client.js";
export type { TableOptions } from "./client.js";
export {
  ChangesGoneError,
  ConditionError,
  FencedError,
  GamutError,
  LockHeldError,
  LockLostError,
  RejectedError,
  SiblingsError,
  UnavailableError,
  UnknownOutcomeError,
} from "./errors.js";
export type { ConnectOptions } from "./http.js";
export { ExactNumber } from "./json.js";
export { Lock } from "./lock.js";
export type { LockOptions } from "./lock.js";
export { Table } from "./table.js";
export type { FeedOptions, PageOptions, QueryOptions, ReadOptions, ScanOptions } from "./table.js";
export { Transaction } from "./transaction.js";
export { Change, Item } from "./values.js";
export type {
  Bounds,
  ChangeEvent,
  ChangePage,
  Changed,
  Condition,
  Key,
  KeyPart,
  Numeric,
  Page,
  Sibling,
  Ttl,
  WriteOptions,
} from "./values.js";
