export type { DropOptions, TableInfo, TableOptions } from "./catalog.js";
export { Client, connect } from "./client.js";
export { Consumer } from "./consumer.js";
export type { ConsumedChange, ConsumerOptions } from "./consumer.js";
export {
  ChangesGoneError,
  ConditionError,
  DuplicateValueError,
  FencedError,
  GamutError,
  IncompleteRangeDeleteError,
  LockHeldError,
  LockLostError,
  RejectedError,
  SiblingsError,
  UnavailableError,
  UnknownOutcomeError,
} from "./errors.js";
export type { ErrorDetails, FailureReason } from "./errors.js";
export type { Comparisons, Filter, Operand } from "./filter.js";
export type { ConnectOptions } from "./http.js";
export type { Duplicate, Index, IndexOptions, IndexWaitOptions } from "./indexes.js";
export { ExactNumber } from "./json.js";
export type { JsonOptions } from "./json.js";
export { decodeKey, encodeKey } from "./keys.js";
export type { Key, KeyElement, KeyPart, KeyTypes, TypedKey, TypedKeyPart } from "./keys.js";
export { Lock } from "./lock.js";
export type { LockOptions } from "./lock.js";
export type { Logger } from "./log.js";
export type {
  DeleteRangeOptions,
  IndexRangeOptions,
  PageOptions,
  QueryOptions,
  QueryPageOptions,
  RangeOptions,
  ReadOptions,
  ResultOptions,
  ScanOptions,
} from "./ranges.js";
export { Table } from "./table.js";
export type { FeedOptions } from "./table.js";
export { Transaction } from "./transaction.js";
export { Change, Item } from "./values.js";
export type {
  Bounds,
  CallOptions,
  ChangeEvent,
  ChangePage,
  Changed,
  Condition,
  FieldPath,
  Numeric,
  Page,
  Returned,
  ReturningOptions,
  Sibling,
  Ttl,
  WriteOptions,
} from "./values.js";
