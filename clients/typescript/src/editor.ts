// Applies a change with the rules of a node, for a transaction that needs its result.
import { ConditionError, type FailureReason } from "./errors.js";
import { EXACT, ExactNumber, parse, stringify } from "./json.js";
import type { ChangeJson, FieldPath, ItemJson } from "./values.js";

type Container = Record<string | number, unknown>;
type Step = Partial<Record<"add" | "set" | "append" | "remove", FieldPath>> &
  Partial<Record<"value" | "amount" | "atLeast" | "atMost", unknown>>;

/** The value `units` × 10^-`scale`. */
interface Decimal {
  units: bigint;
  scale: number;
}

const DIGITS_MAX = 38;

/**
 * Returns the changed document, or throws a ConditionError. All numbers in the arguments must be
 * ExactNumbers, as they are in the result.
 */
export function applyChange(current: ItemJson | undefined, change: ChangeJson): unknown {
  const initial = change.initial ?? (addsToItem(change.steps[0]) ? 0 : undefined);
  if (current === undefined && initial === undefined) {
    throw impossible("missing", "the item does not exist");
  }
  if (current !== undefined && current.document === undefined) {
    throw impossible("type", "the item is not a JSON document");
  }
  const [document, steps] = parse<[unknown, Step[]]>(
    stringify([current ? current.document : initial, change.steps]),
    EXACT,
  );
  return steps.reduce((value, step) => {
    if (addsToItem(step)) return add(value, step, "the item");
    applyStep(value, step);
    return value;
  }, document);
}

/** Returns whether a step has the empty path, with which it adds to an item that is a number. */
function addsToItem(step: Step | undefined): boolean {
  return step?.add === "";
}

function impossible(cause: FailureReason, reason: string): ConditionError {
  return new ConditionError(reason, "condition_not_met", { cause, reason });
}

function applyStep(document: unknown, step: Step): void {
  const field = step.add ?? step.set ?? step.append ?? step.remove;
  const segments = segmentsOf(field);
  const [isDotted, isRemoval] = [typeof field === "string", step.remove !== undefined];
  const label = JSON.stringify(field);
  if (step.add === undefined && !isRemoval && step.value === undefined) {
    throw new TypeError(`the value for ${label} must not be undefined`);
  }
  const parent = findParent(document, segments, { label, isDotted, isRemoval });
  if (parent === undefined) return;
  const last = segments.at(-1) as string | number;
  let old = Object.hasOwn(parent, last) ? parent[last] : undefined;
  if (isRemoval) {
    if (old === undefined && !isDotted) throw noMatch(label);
    if (Array.isArray(parent)) parent.splice(last as number, 1);
    else delete parent[last];
    return;
  }
  if (old === null && !isDotted && typeof last === "string") old = undefined;
  if (step.add !== undefined) define(parent, last, add(old, step, label));
  else if (step.set !== undefined) define(parent, last, step.value);
  else if (old === undefined) define(parent, last, [step.value]);
  else if (Array.isArray(old)) old.push(step.value);
  else throw impossible("type", `${label} is not an array`);
}

function segmentsOf(field: unknown): (string | number)[] {
  const given: unknown = typeof field === "string" ? field.split(".") : field;
  const segments = (Array.isArray(given) ? given : []).map((each: unknown) =>
    each instanceof ExactNumber && /^\d+$/.test(each.text) ? Number(each.text) : each,
  );
  const isValid = (each: unknown) =>
    typeof each === "number" || (typeof each === "string" && (each !== "" || given === field));
  if (segments.length > 0 && segments.every(isValid)) return segments as (string | number)[];
  throw new TypeError("a field must be names separated by dots, or an array of names and indexes");
}

/** Returns the container of the last segment, or undefined if there is nothing to remove. */
function findParent(
  document: unknown,
  segments: (string | number)[],
  { label, isDotted, isRemoval }: { label: string; isDotted: boolean; isRemoval: boolean },
): Container | undefined {
  let value = document;
  for (const [depth, segment] of segments.entries()) {
    const fits =
      typeof segment === "number"
        ? Array.isArray(value) && segment < value.length
        : value !== null && Object.getPrototypeOf(value) === Object.prototype;
    if (!fits) throw noMatch(label);
    const parent = value as Container;
    if (depth === segments.length - 1) break;
    if (!Object.hasOwn(parent, segment)) {
      if (!isDotted) throw noMatch(label);
      if (isRemoval) return undefined;
      define(parent, segment, {});
    }
    value = parent[segment];
  }
  return value as Container;
}

function noMatch(label: string): ConditionError {
  return impossible("type", `the path ${label} matches nothing`);
}

/** Unlike an assignment, this treats `__proto__` as an ordinary name. */
function define(parent: Container, name: string | number, value: unknown): void {
  const attributes = { enumerable: true, writable: true, configurable: true };
  Object.defineProperty(parent, name, { value, ...attributes });
}

function add(old: unknown, step: Step, label: string): ExactNumber {
  const before = old === undefined ? { units: 0n, scale: 0 } : toDecimal(old);
  if (before === undefined) {
    throw impossible("type", `${label} is not a number of up to ${DIGITS_MAX} digits`);
  }
  const sum = plus(before, operand(step.amount), 1n);
  if (!fitsDigits(sum)) {
    throw impossible("size", `${label} would have more than ${DIGITS_MAX} digits`);
  }
  const text = decimalText(sum);
  if (step.atLeast !== undefined && plus(sum, operand(step.atLeast), -1n).units < 0) {
    throw impossible("bound", `${label} would be ${text}, less than ${stringify(step.atLeast)}`);
  }
  if (step.atMost !== undefined && plus(sum, operand(step.atMost), -1n).units > 0) {
    throw impossible("bound", `${label} would be ${text}, more than ${stringify(step.atMost)}`);
  }
  return new ExactNumber(text);
}

function operand(value: unknown): Decimal {
  const decimal = toDecimal(value);
  if (decimal) return decimal;
  throw new TypeError(`an amount or bound must be a number of up to ${DIGITS_MAX} digits`);
}

function toDecimal(value: unknown): Decimal | undefined {
  if (!(value instanceof ExactNumber)) return undefined;
  const [significand = "", exponent = "0"] = value.text.split(/e/i);
  const [integer = "", fraction = ""] = significand.split(".");
  const decimal = { units: BigInt(integer + fraction), scale: fraction.length - Number(exponent) };
  return fitsDigits(decimal) ? decimal : undefined;
}

function digitsOf(units: bigint): string {
  return String(units < 0 ? -units : units);
}

function fitsDigits({ units, scale }: Decimal): boolean {
  const digits = digitsOf(units).length + Math.max(0, -scale);
  return Math.abs(scale) <= DIGITS_MAX && digits <= DIGITS_MAX;
}

function plus(a: Decimal, b: Decimal, sign: bigint): Decimal {
  const scale = Math.max(a.scale, b.scale);
  const scaled = (each: Decimal) => each.units * 10n ** BigInt(scale - each.scale);
  return { units: scaled(a) + sign * scaled(b), scale };
}

function decimalText({ units, scale }: Decimal): string {
  if (scale <= 0) return String(units * 10n ** BigInt(-scale));
  const digits = digitsOf(units).padStart(scale + 1, "0");
  return `${units < 0 ? "-" : ""}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}
