import { isDate } from "node:util/types";
import { ExactNumber } from "./json.js";
import type { FieldPath, Numeric } from "./values.js";

/** A value that is compared only with fields of its own type. Null matches a missing field. */
export type Operand = string | Numeric | boolean | Date | null;

/** Comparisons that a field must all satisfy. */
export interface Comparisons {
  eq?: Operand;
  /** The field exists and has another value. */
  ne?: Operand;
  lt?: Operand;
  lte?: Operand;
  gt?: Operand;
  gte?: Operand;
  in?: readonly Operand[];
  /** The field exists and has none of these values. */
  notIn?: readonly Operand[];
  /** Whether the field exists and is not null. */
  exists?: boolean;
}

/**
 * Conditions that a document must all satisfy: a value or comparisons for each dotted path, or an
 * array, which also permits paths of segments. A dotted path matches any element of an array.
 *
 * ```ts
 * const open: Filter = { status: "open", total: { gte: 10, lt: 20 } };
 * const bulk: Filter = [{ field: ["lines", 0, "count"], gt: 100 }];
 * ```
 */
export type Filter =
  Readonly<Record<string, Operand | Comparisons>> | readonly (Comparisons & { field: FieldPath })[];

const OPERATORS = ["eq", "ne", "lt", "lte", "gt", "gte", "in", "notIn", "exists"];

function isOperand(value: unknown): boolean {
  if (typeof value !== "object") return !["undefined", "function", "symbol"].includes(typeof value);
  return value === null || value instanceof ExactNumber || value instanceof String || isDate(value);
}

/** Returns the array form of a filter. It rejects everything that JSON would silently omit. */
export function filterJson(filter: Filter): object[] {
  if (typeof filter !== "object" || filter === null) {
    throw new TypeError("a filter must be an object or an array");
  }
  const entries: [unknown, unknown][] = Array.isArray(filter)
    ? filter.map(({ field, ...comparisons }: { field: unknown }) => [field, comparisons])
    : Object.entries(filter);
  if (entries.length === 0) throw new TypeError("a filter must not be empty");
  return entries.map(([field, given]) => {
    const comparisons = isOperand(given) ? [["eq", given] as const] : Object.entries(given ?? {});
    const isValid = ([name, operand]: readonly [string, unknown]) =>
      OPERATORS.includes(name) && Array.from([operand].flat()).every(isOperand);
    if (comparisons.length === 0 || !comparisons.every(isValid)) {
      throw new TypeError(
        `the filter on ${JSON.stringify(field)} must be a string, number, boolean, Date or null,` +
          ` or an object that has such values for ${OPERATORS.join(", ")}`,
      );
    }
    return { field, ...Object.fromEntries(comparisons) };
  });
}
