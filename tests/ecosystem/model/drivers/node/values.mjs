// Converts arguments to the types that JavaScript applications pass, chosen at random, and back.
import { isUtf8 } from "node:buffer";
import { runInNewContext } from "node:vm";
import { ExactNumber } from "gamutdb";

// Test frameworks such as Jest run applications in another realm.
const ForeignArray = runInNewContext("Uint8Array");
let state = 1;

export function seed(number) {
  state = number + 1;
}

export function choose(...choices) {
  state = (state * 48271) % 2147483647;
  return choices[state % choices.length];
}

function binary(hex) {
  const view = Uint8Array.from(Buffer.from(`aa${hex}bb`, "hex")).subarray(1, -1);
  return choose(Buffer.from(view), view, ForeignArray.from(view));
}

export function part(hex) {
  const data = Buffer.from(hex, "hex");
  return isUtf8(data) && choose(true, true, false) ? data.toString() : binary(hex);
}

export function key(pair) {
  return pair[1] || choose(true, false, false) ? pair.map(part) : part(pair[0]);
}

function number(text) {
  const forms = [new ExactNumber(text)];
  if (/^-?\d+$/.test(text)) forms.push(BigInt(text));
  if (text.length < 15 && Number.isFinite(Number(text))) forms.push(Number(text), Number(text));
  return choose(...forms);
}

export function document(json) {
  const marked = json.replace(/"(?:[^"\\]|\\.)*"|(-?\d[\d.eE+-]*)/g, (token, digits) =>
    digits ? `"number:${digits}"` : token,
  );
  return JSON.parse(marked, (_, each) => {
    if (typeof each === "string") {
      if (new Date(each).toJSON() === each) return choose(each, new Date(each));
      return each.startsWith("number:")
        ? number(each.slice(7))
        : choose(each, each, new String(each));
    }
    const isObject = each?.constructor === Object;
    return isObject && choose(true, false, false) ? Object.setPrototypeOf(each, null) : each;
  });
}

export function filter(comparisons, operand = document) {
  const list = comparisons.map(({ field, op, value }) => ({ field, [op]: operand(value) }));
  if (comparisons.some(({ field }) => typeof field !== "string") || choose(true, false))
    return list;
  const byField = Object.create(null);
  for (const { field, ...each } of list) byField[field] = { ...byField[field], ...each };
  for (const [field, each] of Object.entries(byField)) {
    if (Object.keys(each).join() === "eq" && typeof each.eq !== "object")
      byField[field] = choose(each, each.eq);
  }
  return byField;
}

export function typed({ type, value }) {
  if (type === "tuple") return value.map(typed);
  if (type === "integer")
    return Number.isSafeInteger(+value) ? choose(+value, BigInt(value)) : BigInt(value);
  if (type === "uuid") return value.toLowerCase();
  return type === "instant" ? new Date(value) : value;
}

export function fromTyped(type, value) {
  if (Array.isArray(type))
    return { type: "tuple", value: type.map((each, i) => fromTyped(each, value[i])) };
  return { type, value: type === "instant" ? new Date(value).toISOString() : String(value) };
}

export function value({ json, bytes }) {
  return json === undefined ? binary(bytes) : document(json);
}

export function json(each) {
  if (typeof each === "bigint" || each instanceof ExactNumber)
    return choose(each.toString(), `${each}`);
  if (Array.isArray(each)) return `[${each.map(json)}]`;
  if (each === null || typeof each !== "object") return JSON.stringify(each);
  return `{${Object.entries(each).map(([name, member]) => `${json(name)}:${json(member)}`)}}`;
}
