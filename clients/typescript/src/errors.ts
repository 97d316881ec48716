import { type Key, parseKey, type TypedKey } from "./keys.js";

/** Why a write or transaction was not applied. Later releases may add reasons. */
export type FailureReason =
  | "exists"
  | "missing"
  | "version"
  | "value"
  | "fields"
  | "bound"
  | "type"
  | "size"
  | "conflict"
  | "duplicate"
  | "other";

/** An error object of the HTTP API. */
export interface ErrorDetails {
  outcome?: string;
  code?: string;
  reason?: string;
  advice?: string;
  item?: number;
  position?: string;
  currentVersion?: string | null;
  cause?: FailureReason;
  /** How many items an interrupted request of a range delete is known to have deleted. */
  deleted?: number;
  token?: string | null;
  index?: string;
  existingKey?: string;
  existingKeyBase64?: string;
  existingSort?: string;
  existingSortBase64?: string;
}

/** The base class of all errors. `code` is one of the error codes in the manual. */
export class GamutError extends Error {
  constructor(
    message: string,
    readonly code: string,
    readonly details: ErrorDetails = {},
  ) {
    super(message);
    this.name = new.target.name;
  }
}

/** The request had no effect and never will. */
export class RejectedError extends GamutError {}

/** The write may have been applied, or may still be applied, at most once. */
export class UnknownOutcomeError extends GamutError {}

/** A range delete ended early, and may have deleted more items than it has counted. */
export class IncompleteRangeDeleteError extends UnknownOutcomeError {
  /** @internal */
  constructor(
    /** The number of items that are known to be deleted. */
    readonly deleted: number,
    /** The `token` with which `deleteRange` resumes; undefined to start from the beginning. */
    readonly token: string | undefined,
    cause: unknown,
  ) {
    const reason =
      cause instanceof GamutError ? (cause.details.reason ?? cause.message) : String(cause);
    const progress = `the range delete ended after at least ${deleted} items`;
    super(`${progress}: ${reason}; resume it with this error's token`, "unknown_outcome");
    this.cause = cause;
  }
}

/** The request could not be executed before its timeout. A later retry may succeed. */
export class UnavailableError extends RejectedError {}

/** A condition or bound of the write is not satisfied. */
export class ConditionError extends RejectedError {
  /** The table of the item that failed a write or a transaction. */
  declare readonly table?: string;
  /** The key of that item, as the application specified it. */
  declare readonly key?: TypedKey;

  /** The version of the item, or undefined if it does not exist. */
  get currentVersion(): string | undefined {
    return this.details.currentVersion ?? undefined;
  }

  /** Why the write failed. It is "other" if the node does not report a reason. */
  get reason(): FailureReason {
    return this.details.cause ?? "other";
  }

  /** @internal */
  about(table: string, key: TypedKey): this {
    return Object.assign(this, { table, key });
  }
}

/** A write would violate a unique index, or existing documents prevent an index's build. */
export class DuplicateValueError extends RejectedError {
  declare readonly table?: string;
  /** The key that was to be written, as the application specified it; undefined for a build. */
  declare readonly key?: TypedKey;

  /** The name of the index. */
  get index(): string {
    return this.details.index ?? "";
  }

  /** The key of the document that has the value, as a scan returns it; undefined for a build. */
  get existingKey(): Key | undefined {
    const { existingKey: key, existingKeyBase64: keyBase64 } = this.details;
    const { existingSort: sort, existingSortBase64: sortBase64 } = this.details;
    return (key ?? keyBase64) ? parseKey({ key, keyBase64, sort, sortBase64 }) : undefined;
  }

  /** @internal */
  about(table: string, key?: TypedKey): this {
    return Object.assign(this, { table, key });
  }
}

/** Returns whether an error concerns the content of one item, which it can identify. */
export function isItemError(error: unknown): error is ConditionError | DuplicateValueError {
  return error instanceof ConditionError || error instanceof DuplicateValueError;
}

/** The lock of the write has a newer holder. */
export class FencedError extends RejectedError {}

/** The lock did not become free in time. */
export class LockHeldError extends RejectedError {}

/** The requested changes are no longer retained. */
export class ChangesGoneError extends RejectedError {
  /** The oldest position from which the feed can be read. */
  get position(): string {
    return this.details.position ?? "start";
  }
}

/** The lease of a lock ended while the application was using the lock. */
export class LockLostError extends GamutError {}

/** An item has several concurrent values, and choosing one would lose the others. */
export class SiblingsError extends GamutError {}

const CLASSES = new Map<string, typeof GamutError>([
  ["unavailable", UnavailableError],
  ["overloaded", UnavailableError],
  ["body_timeout", UnavailableError],
  ["condition_not_met", ConditionError],
  ["duplicate_value", DuplicateValueError],
  ["fenced", FencedError],
  ["lock_held", LockHeldError],
  ["changes_gone", ChangesGoneError],
]);

// Replicated state decides these, after checking whether an earlier attempt was applied.
const CONCLUSIVE = new Set([
  "condition_not_met",
  "duplicate_value",
  "fenced",
  "transaction_conflict",
]);

export function fromJson(error: ErrorDetails): GamutError {
  const code = error.code ?? "internal";
  const type =
    error.outcome === "unknown" ? UnknownOutcomeError : (CLASSES.get(code) ?? RejectedError);
  return new type([error.reason, error.advice].filter(Boolean).join("; "), code, error);
}

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof GamutError && error.code === code;
}

export function isRetryable(error: GamutError): boolean {
  return error instanceof UnknownOutcomeError || error instanceof UnavailableError;
}

/** No error code identifies this case. */
export function isClientIdExpired(error: unknown): boolean {
  return error instanceof GamutError && error.message.includes("its client id has expired");
}

/** Returns the outcome of a write that a signal has ended after it may have reached a node. */
export function afterAbort(cause: unknown): GamutError {
  const message = "the write may have been applied; its signal aborted before the response";
  return Object.assign(new UnknownOutcomeError(message, "unknown_outcome"), { cause });
}

/** Returns the outcome of a write of which an earlier attempt may have been applied. */
export function afterLostAttempt(error: GamutError): GamutError {
  if (CONCLUSIVE.has(error.code)) return error;
  // A node's advice, such as to retry or to use a new number, would repeat the write.
  const reason =
    error.code === "operation_id_reused"
      ? "a table has changed since the first attempt"
      : (error.details.reason ?? error.message);
  const message = `the write may have been applied; the last attempt failed with: ${reason}`;
  return new UnknownOutcomeError(message, "unknown_outcome");
}
