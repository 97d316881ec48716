// JSON without rounding: a number that a double cannot represent is a bigint or an ExactNumber.
import { randomUUID } from "node:crypto";
import { isBoxedPrimitive, isDate, isNativeError } from "node:util/types";
import { instantText } from "./keys.js";

/** The representation of numbers and times in documents. */
export interface JsonOptions {
  /**
   * The type of every number that is stored without a fraction or exponent. "exact" selects
   * ExactNumber, and "number" may round. The default is number, and bigint beyond 2⁵³.
   */
  integers?: "number" | "bigint" | "exact";
  /**
   * The type of all other numbers. The default is number, and ExactNumber if that would round.
   * JavaScript writes the number 2.0 as 2, which is an integer; an ExactNumber retains its digits.
   */
  fractions?: "number" | "exact";
  /**
   * Writes each Date in documents, filters and index values with nine fractional digits instead of
   * three, so that it sorts correctly among the sortable times of the other clients.
   */
  sortableTimes?: boolean;
}

export const EXACT: JsonOptions = { integers: "exact", fractions: "exact" };

const NUMBER = /^-?(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([-+]?\d+))?$/;
const INTEGER = /^-?\d+$/;
const MAY_BE_INEXACT = /[\d.]{16}|\d[eE][-+]?\d{3}/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

// Exact numbers pass through JSON.parse and JSON.stringify as strings with this prefix.
const MARK = randomUUID();
const MARKED = new RegExp(`"${MARK}([^"]+)"`, "g");

const CONTAINERS = [Map, Set, Promise, ArrayBuffer, Blob];

/** Returns whether an object has content that JSON.stringify would omit. */
function isOpaque(value: unknown): boolean {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  if (Object.prototype.toString.call(value) === "[object Object]") return false;
  if (isNativeError(value) || CONTAINERS.some((type) => value instanceof type)) return true;
  return !isBoxedPrimitive(value) && Object.keys(value).length === 0;
}

/**
 * A decimal number that is stored with exactly these digits. Arithmetic, `<` and `>` throw a
 * TypeError; use `text` instead. `structuredClone` and `JSON.stringify` make it a plain object.
 */
export class ExactNumber {
  constructor(readonly text: string) {
    if (!NUMBER.test(text)) throw new RangeError(`not a JSON number: ${text}`);
  }

  toString(): string {
    return this.text;
  }

  /** Prevents `+` from concatenating the digits, and other operators from rounding them. */
  [Symbol.toPrimitive](hint: string): string {
    if (hint === "string") return this.text;
    throw new TypeError(
      `a number cannot represent ${this.text} exactly; use a field change,` +
        " or pass the text of this ExactNumber to a decimal library or to Number()",
    );
  }
}

/** Returns the sign, and the digits and power of ten of the form 0.digits × 10^magnitude. */
function decompose(text: string): { sign: number; digits: string; magnitude: number } {
  const [, integer = "", fraction = "", exponent = "0"] = NUMBER.exec(text) ?? [];
  const digits = (integer + fraction).replace(/^0+/, "");
  if (digits === "") return { sign: 0, digits, magnitude: 0 };
  const magnitude = digits.length - fraction.length + Number(exponent);
  let end = digits.length;
  while (digits[end - 1] === "0") end--;
  return { sign: text.startsWith("-") ? -1 : 1, digits: digits.slice(0, end), magnitude };
}

export function compareNumbers(first: { text: string }, second: { text: string }): number {
  const [a, b] = [decompose(first.text), decompose(second.text)];
  const byDigits = a.digits === b.digits ? 0 : a.digits < b.digits ? -1 : 1;
  return a.sign - b.sign || a.sign * (a.magnitude - b.magnitude || byDigits);
}

function isExact(text: string): boolean {
  const rounded = Number(text);
  if (INTEGER.test(text)) return Number.isSafeInteger(rounded);
  return Number.isFinite(rounded) && compareNumbers({ text: String(rounded) }, { text }) === 0;
}

export function checkJsonOptions({ integers, fractions, sortableTimes }: JsonOptions): JsonOptions {
  if (![undefined, "number", "bigint", "exact"].includes(integers)) {
    throw new TypeError('integers must be "number", "bigint" or "exact"');
  }
  if (![undefined, "number", "exact"].includes(fractions)) {
    throw new TypeError('fractions must be "number" or "exact"');
  }
  return { integers, fractions, sortableTimes };
}

export function parse<T>(json: string, { integers, fractions }: JsonOptions = {}): T {
  if (!(integers ?? fractions) && !MAY_BE_INEXACT.test(json)) return JSON.parse(json) as T;
  const isNumber = (text: string) => {
    const type = INTEGER.test(text) ? integers : fractions;
    return type ? type === "number" : isExact(text);
  };
  const marked = json.replace(STRING_OR_NUMBER, (token) =>
    token.startsWith('"') || isNumber(token) ? token : `"${MARK}${token}"`,
  );
  if (marked.length === json.length) return JSON.parse(json) as T;
  return JSON.parse(marked, (_, value: unknown) => {
    if (typeof value !== "string" || !value.startsWith(MARK)) return value;
    const text = value.slice(MARK.length);
    return INTEGER.test(text) && integers !== "exact" ? BigInt(text) : new ExactNumber(text);
  }) as T;
}

export function stringify(document: unknown, { sortableTimes }: JsonOptions = {}): string {
  let isMarked = false;
  const json = JSON.stringify(
    document,
    function (this: Record<string, unknown>, name, value: unknown) {
      // The second argument is the result of toJSON, which applications also define for bigint.
      const original = this[name];
      if (typeof value === "number" && !Number.isFinite(value))
        throw new RangeError(`JSON cannot represent ${value}`);
      if (value === null && isDate(original))
        throw new RangeError("JSON cannot represent an invalid Date");
      if (sortableTimes && isDate(original)) return instantText(original);
      if (ArrayBuffer.isView(original) || isOpaque(value)) {
        throw new TypeError(
          `JSON cannot represent ${Object.prototype.toString.call(original)}; convert it first`,
        );
      }
      if (typeof original !== "bigint" && !(original instanceof ExactNumber)) return value;
      isMarked = true;
      return MARK + original.toString();
    },
  ) as string | undefined;
  if (json === undefined) throw new TypeError(`JSON cannot represent ${typeof document}`);
  return isMarked ? json.replace(MARKED, "$1") : json;
}
