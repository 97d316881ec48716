// Keys, and the encoding of typed key parts that all clients share.
import { isUtf8 } from "node:buffer";
import { isDate, isUint8Array } from "node:util/types";

export type KeyPart = string | Uint8Array;
/** A partition key, or a partition key and a sort key. */
export type Key = KeyPart | readonly [KeyPart, KeyPart];

/**
 * A string, bytes, a signed 64-bit integer or an instant. Specify a calendar date as `2027-03-01`
 * and a UUID in lowercase, which are their encodings.
 */
export type KeyElement = KeyPart | number | bigint | Date;
/** A value or a tuple, encoded to sort by value. A shorter tuple is a prefix of a longer one. */
export type TypedKeyPart = KeyElement | readonly KeyElement[];
/** A partition key, or a partition key and a sort key. A tuple must be inside such a pair. */
export type TypedKey = KeyElement | readonly [TypedKeyPart, TypedKeyPart];

/** The types that {@link decodeKey} takes, and the values that it returns for them. */
export interface KeyTypes {
  string: string;
  bytes: Buffer;
  /** An integer that a number represents exactly. */
  integer: number;
  bigint: bigint;
  /** A calendar date, such as `2027-03-01`. */
  date: string;
  /** An instant in whole milliseconds. Decode a more precise one as a string. */
  instant: Date;
  uuid: string;
}

export interface KeyJson {
  key?: string;
  keyBase64?: string;
  sort?: string;
  sortBase64?: string;
}

const DIGITS = 19;
const NEGATIVE_OFFSET = 10n ** 19n;
const TERMINATOR = 1;
const ESCAPE = 2;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

/**
 * Returns the text under which a key part is stored: an integer as 19 digits, a Date as
 * `2027-03-01T12:00:00.000000000Z`, and each element of a tuple followed by U+0001.
 */
export function encodeKey(part: TypedKeyPart): string {
  const bytes = toBuffer(part);
  if (!isUtf8(bytes)) throw new TypeError("the key part contains bytes that are not UTF-8");
  return bytes.toString();
}

/**
 * Decodes a partition key or sort key, given its type or the types of a tuple's elements. Throws a
 * RangeError if it is not the encoding of such a value.
 *
 * ```ts
 * const [created, id] = decodeKey(item.keyBytes[1], ["instant", "uuid"]);
 * ```
 */
export function decodeKey<N extends keyof KeyTypes>(part: KeyPart, type: N): KeyTypes[N];
export function decodeKey<N extends (keyof KeyTypes)[]>(
  part: KeyPart,
  type: readonly [...N],
): { [I in keyof N]: KeyTypes[N[I]] };
export function decodeKey(
  part: KeyPart,
  type: keyof KeyTypes | readonly (keyof KeyTypes)[],
): TypedKeyPart {
  const bytes = toBuffer(part);
  const value = typeof type === "string" ? parseElement(bytes, type) : parseTuple(bytes, type);
  if (value !== undefined && toBuffer(value).equals(bytes)) return value;
  const text = JSON.stringify(bytes.toString());
  throw new RangeError(`the key part ${text} cannot be decoded as ${JSON.stringify(type)}`);
}

function parseTuple(bytes: Buffer, types: readonly (keyof KeyTypes)[]): KeyElement[] | undefined {
  const elements: Buffer[] = [];
  let element: number[] = [];
  for (let i = 0; i < bytes.length; i++) {
    if (bytes[i] === TERMINATOR) {
      elements.push(Buffer.from(element));
      element = [];
    } else element.push(bytes[i] === ESCAPE ? (bytes[++i] ?? 0) - ESCAPE : (bytes[i] as number));
  }
  if (elements.length !== types.length) return undefined;
  const values = types.map((type, i) => parseElement(elements[i] as Buffer, type));
  return values.every((each) => each !== undefined) ? values : undefined;
}

/** The caller encodes the result again, to reject text that is not in canonical form. */
function parseElement(bytes: Buffer, type: keyof KeyTypes): KeyElement | undefined {
  const text = bytes.toString();
  switch (type) {
    case "string":
      return text;
    case "bytes":
      return Buffer.from(bytes);
    case "integer": {
      const number = Number(parseInteger(text));
      return Number.isSafeInteger(number) ? number : undefined;
    }
    case "bigint":
      return parseInteger(text);
    case "date":
      return parseInstant(`${text}T00:00Z`)?.toISOString().slice(0, 10);
    case "instant":
      return parseInstant(text);
    case "uuid":
      return UUID.test(text) ? text : undefined;
    default:
      throw new TypeError(`unknown key type ${String(type)}`);
  }
}

function parseInteger(text: string): bigint | undefined {
  if (!/^-?\d{19}$/.test(text)) return undefined;
  const value = text.startsWith("-") ? BigInt(text.slice(1)) - NEGATIVE_OFFSET : BigInt(text);
  return BigInt.asIntN(64, value) === value ? value : undefined;
}

function parseInstant(text: string): Date | undefined {
  const date = new Date(text);
  return hasSortableYear(date) ? date : undefined;
}

function hasSortableYear(date: Date): boolean {
  return date.getUTCFullYear() >= 1 && date.getUTCFullYear() <= 9999;
}

export function instantText(date: Date): string {
  if (!hasSortableYear(date)) throw new RangeError("a Date must be in the years 1 to 9999");
  return `${date.toISOString().slice(0, -1)}000000Z`;
}

function integerText(integer: number | bigint): string {
  if (typeof integer === "number" && !Number.isSafeInteger(integer)) {
    throw new TypeError(`a number in a key must be a safe integer, not ${integer}`);
  }
  const value = BigInt(integer);
  if (BigInt.asIntN(64, value) !== value) {
    throw new RangeError(`an integer in a key must fit in 64 bits with a sign, unlike ${value}`);
  }
  const digits = String(value < 0 ? NEGATIVE_OFFSET + value : value).padStart(DIGITS, "0");
  return value < 0 ? `-${digits}` : digits;
}

function elementBuffer(element: unknown): Buffer {
  if (typeof element === "string" && !/\p{Surrogate}/u.test(element)) return Buffer.from(element);
  if (isUint8Array(element)) return Buffer.from(element.buffer, element.byteOffset, element.length);
  if (typeof element === "number" || typeof element === "bigint")
    return Buffer.from(integerText(element));
  if (isDate(element)) return Buffer.from(instantText(element));
  throw new TypeError(
    "a key part must be a Uint8Array, a string without unpaired surrogates, an integer, a Date" +
      " or an array of these",
  );
}

export function toBuffer(part: TypedKeyPart): Buffer {
  if (!Array.isArray(part)) return elementBuffer(part);
  if (part.length === 0) throw new TypeError("a tuple must have at least one element");
  const bytes: number[] = [];
  for (const element of part) {
    for (const byte of elementBuffer(element)) {
      if (byte <= ESCAPE) bytes.push(ESCAPE, byte + ESCAPE);
      else bytes.push(byte);
    }
    bytes.push(TERMINATOR);
  }
  return Buffer.from(bytes);
}

export function splitKey(key: TypedKey): [Buffer, Buffer] {
  const parts: unknown[] = Array.isArray(key) ? key : [key, ""];
  if (parts.length !== 2) {
    throw new TypeError(`a key has a partition key and a sort key, not ${parts.length} parts`);
  }
  const [partition, sort] = parts as [TypedKeyPart, TypedKeyPart];
  return [toBuffer(partition), toBuffer(sort)];
}

/** Returns a key of strings and bytes unchanged, and any other key as a scan would return it. */
export function storedKey(key: TypedKey): Key {
  const parts: unknown[] = Array.isArray(key) ? key : [key];
  const isPlain = parts.every((part) => typeof part === "string" || isUint8Array(part));
  return isPlain ? (key as Key) : scannedKey(key);
}

/** Returns a copy of a key in the form in which a scan returns it, with text for valid UTF-8. */
export function scannedKey(key: TypedKey): Key {
  const [partition, sort] = splitKey(key);
  const text = (part: Buffer) => (isUtf8(part) ? part.toString() : Buffer.from(part));
  return sort.length > 0 ? [text(partition), text(sort)] : text(partition);
}

export function keyJson(key: TypedKey): KeyJson {
  const [partition, sort] = splitKey(key);
  return { keyBase64: partition.toString("base64"), sortBase64: sort.toString("base64") };
}

export function parseKey(json: KeyJson): Key {
  const key = json.key ?? Buffer.from(json.keyBase64 ?? "", "base64");
  const sort = json.sortBase64 ? Buffer.from(json.sortBase64, "base64") : json.sort;
  return sort ? [key, sort] : key;
}
