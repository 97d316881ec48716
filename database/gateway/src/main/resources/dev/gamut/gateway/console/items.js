// Items of a table: how their keys stand in addresses, and how they are read and written.
import { Refused, send } from "./api.js";
import { parse } from "./json.js";

const urlForm = (base64) => base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
const coded = (text) => urlForm(btoa(String.fromCharCode(...new TextEncoder().encode(text))));

/** Key and sort key are text, or else both in base64url. */
export function keyOf(item) {
  if (!("keyBase64" in item || "sortBase64" in item)) return { key: item.key, sort: item.sort };
  const part = (name) => (item[name + "Base64"] === undefined ? item[name] && coded(item[name]) : urlForm(item[name + "Base64"]));
  return { key: part("key") ?? "", sort: part("sort"), isBytes: true };
}

export const keyText = ({ key, sort }) => (sort ? `${key} / ${sort}` : key);

export const isSame = (one, other) => one.key === other.key && (one.sort ?? "") === (other.sort ?? "") && !one.isBytes === !other.isBytes;

/** The address of an item on its table's page. */
export function linkTo(table, { key, sort, isBytes }) {
  const query = new URLSearchParams({ key });
  if (sort) query.set("sort", sort);
  if (isBytes) query.set("bytes", "");
  return `#/tables/${encodeURIComponent(table)}?${query}`;
}

export const keyIn = (query) =>
  query.has("key") ? { key: query.get("key"), sort: query.get("sort") ?? undefined, isBytes: query.has("bytes") } : null;

/** In base64url, because a path cannot have every key. */
function pathOf(table, { key, sort, isBytes }, ttl) {
  const code = isBytes ? (word) => word : coded;
  const query = new URLSearchParams({ encoding: "base64url" });
  if (sort) query.set("sort", code(sort));
  if (ttl) query.set("ttl", ttl);
  return `/v1/tables/${encodeURIComponent(table.name)}/items/${code(key)}?${query}`;
}

/** @returns a page of items, and the token of the next one */
export async function page(table, { prefix, within, sortFrom, sortTo, index, equal, where, descending, token, limit = 100 }, signal) {
  const query = new URLSearchParams({ limit });
  if (prefix) query.set("prefix", prefix);
  if (within) query.set("within", within);
  if (sortFrom) query.set("sort-from", sortFrom);
  if (sortTo) query.set("sort-to", sortTo);
  if (index) query.set("equal", equal);
  if (where) query.set("where", where);
  if (descending) query.set("descending", "true");
  if (token) query.set("token", token);
  const path = `/v1/tables/${encodeURIComponent(table)}/${index ? `indexes/${encodeURIComponent(index)}/` : ""}items?${query}`;
  return parse(await (await send(path, { signal })).text());
}

/**
 * @param session of an earlier write, which the read is to see
 * @returns one value, or the siblings that were written at the same time
 */
export async function read(table, key, { signal, session } = {}) {
  const response = await send(pathOf(table, key), { signal, headers: session ? { "gamut-session": session } : {} });
  const context = response.headers.get("gamut-context");
  const expires = response.headers.get("gamut-expires");
  if (response.status === 300) {
    return { siblings: parse(await response.text()).siblings, context };
  }
  const isDocument = /json/.test(response.headers.get("content-type"));
  const bytes = new Uint8Array(await response.arrayBuffer());
  let text = null;
  try {
    text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    // Bytes that are no text are shown as such.
  }
  return { version: response.headers.get("etag").replaceAll('"', ""), isDocument, text, size: bytes.length, context, expires };
}

/** Whether a write keeps beside its value what others write meanwhile. */
export const keepsAll = (table) => table.conflict === "siblings" && !table.conditionalOnly;

/** Where no condition can tell whether somebody has written since, a read just before has to. */
const isUnguarded = (table) => !keepsAll(table) && (table.strategy === "multi-leader" || table.conflict === "add-wins");

function condition(table, known) {
  if (table.conflict === "counter") return {};
  if (!known) return table.strategy === "multi-leader" ? {} : { "if-none-match": "*" };
  return (keepsAll(table) || isUnguarded(table)) && known.context ? { "gamut-context": known.context } : { "if-match": `"${known.version}"` };
}

async function requireUnchanged(table, key, known) {
  if (!isUnguarded(table) || table.conflict === "counter") return;
  const now = await read(table, key).catch((error) => {
    if (error.status === 404) return null;
    throw error;
  });
  if (now?.version !== known?.version) throw new Refused(412, "condition_not_met", "The item was modified by another client.");
}

/** An edit does not change when an item expires. */
function timeLeft(table, known) {
  if (known?.expires) return `${Math.max(1, new Date(known.expires) - Date.now())}ms`;
  return known && table.ttlMillis ? "never" : null;
}

/**
 * Writes only if nothing else was written since the item was read, or keeps both.
 *
 * @param known what was read; null for a new item
 * @param body text, or bytes
 */
export async function write(table, key, body, isDocument, known) {
  await requireUnchanged(table, key, known);
  const type = isDocument ? "application/json" : typeof body === "string" ? "text/plain" : "application/octet-stream";
  return send(pathOf(table, key, timeLeft(table, known)), { method: "PUT", body, headers: { "content-type": type, ...condition(table, known) } });
}

export async function remove(table, key, known) {
  await requireUnchanged(table, key, known);
  return send(pathOf(table, key), { method: "DELETE", headers: condition(table, known) });
}

export const add = (table, key, amount) =>
  send(pathOf(table, key), { method: "PATCH", body: `{"add": ${amount}}`, headers: { "content-type": "application/json" } });

/** What a sibling is stored as. */
export const bodyOf = (sibling) =>
  "base64" in sibling ? Uint8Array.from(atob(sibling.base64), (each) => each.charCodeAt(0)) : "document" in sibling ? JSON.stringify(sibling.document) : sibling.text;
