// Evaluates filters and index values with the rules of a node. All numbers must be ExactNumbers.
import { compareNumbers, ExactNumber } from "./json.js";

export type Scalar = boolean | ExactNumber | string;
type Segment = string | ExactNumber;
/** The comparisons of one field, as `filterJson` returns them. */
export type ComparisonsJson = { field: string | Segment[] } & Record<string, unknown>;

const ORDERS: Record<string, (order: number) => boolean> = {
  lt: (order) => order < 0,
  lte: (order) => order <= 0,
  gt: (order) => order > 0,
  gte: (order) => order >= 0,
};
const INDEXED_TEXT_MAX = 1_024;

function isScalar(value: unknown): value is Scalar {
  return typeof value === "boolean" || typeof value === "string" || value instanceof ExactNumber;
}

function child(value: unknown, segment: Segment): unknown {
  if (typeof segment !== "string") return Array.isArray(value) ? value[+segment.text] : undefined;
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  const has = !(value instanceof ExactNumber) && Object.hasOwn(value, segment);
  return has ? (value as Record<string, unknown>)[segment] : undefined;
}

export function haveSameType(a: unknown, b: unknown): boolean {
  return isScalar(a) && isScalar(b) && typeof a === typeof b;
}

/** Compares in the order of an index: booleans, numbers, and then strings by code point. */
export function compare(a: Scalar, b: Scalar): number {
  if (typeof a === "string" && typeof b === "string") return Buffer.from(a).compare(Buffer.from(b));
  if (a instanceof ExactNumber && b instanceof ExactNumber) return compareNumbers(a, b);
  const rank = (value: Scalar) =>
    typeof value === "boolean" ? +value : typeof value === "object" ? 2 : 3;
  return rank(a) - rank(b);
}

/** Returns whether an index may sort two values in another order than `compare`. */
export function isTruncated(value: Scalar): boolean {
  return Buffer.byteLength(String(value)) > INDEXED_TEXT_MAX;
}

/** Returns the values that an index has for a path. */
export function indexValues(value: unknown, path: readonly string[]): Scalar[] {
  if (Array.isArray(value)) return value.flatMap((each) => indexValues(each, path));
  const [name, ...rest] = path;
  if (name !== undefined) return indexValues(child(value, name), rest);
  return isScalar(value) ? [value] : [];
}

export function matches(filter: readonly ComparisonsJson[], document: unknown): boolean {
  return filter.every(({ field, ...comparisons }) => {
    const isDotted = typeof field === "string";
    const elements = (values: unknown[]) => (isDotted ? values.flat() : values);
    let found = [document];
    for (const segment of isDotted ? field.split(".") : field) {
      found = elements(found).map((each) => child(each, segment));
    }
    found = found.filter((each) => each !== undefined && each !== null);
    return Object.entries(comparisons).every(([name, operand]) =>
      isMet(name, operand, found.length > 0, elements(found)),
    );
  });
}

function isMet(name: string, operand: unknown, exists: boolean, values: unknown[]): boolean {
  if (name === "exists") return exists === operand;
  const [operands, test = (order: number) => order === 0] = [[operand].flat(), ORDERS[name]];
  const isFound = values.some((a) =>
    operands.some((b) => haveSameType(a, b) && test(compare(a as Scalar, b as Scalar))),
  );
  if (name === "ne" || name === "notIn") return exists && !isFound;
  return exists ? isFound : operands.includes(null);
}
