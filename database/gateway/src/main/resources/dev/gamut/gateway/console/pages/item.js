import { html, useEffect, useRef, useState } from "../vendor/preact.js";
import { add, bodyOf, keepsAll, keyText, linkTo, read, remove, write } from "../items.js";
import { isExact, isObject, pretty, union } from "../json.js";
import { Confirm, Failure } from "../parts.js";
import { clock, length, plural, size, valueText, writtenAt } from "../text.js";

const SHOWN_MAX = 100_000;

/** What was typed and not saved, until the page is closed. */
const drafts = new Map();

/** One item: its value, or all that were written at the same time. */
export function Item({ table, chosen }) {
  const [state, setState] = useState({});
  const id = JSON.stringify([table.name, chosen]);
  const [edited, setDraft] = useState(drafts.get(id) ?? null);
  const section = useRef(null);
  const look = async ({ signal, session } = {}) => {
    try {
      setState({ item: await read(table, chosen, { signal, session }) });
    } catch (error) {
      if (!signal?.aborted) setState({ error });
    }
  };
  const setEdited = (next) => {
    if (next) drafts.set(id, next);
    else drafts.delete(id);
    setDraft(next);
  };
  useEffect(() => {
    const ended = new AbortController();
    if (chosen) {
      // On a phone it stands below the list.
      look({ signal: ended.signal }).then(() => section.current?.scrollIntoView({ block: "nearest" }));
    }
    return () => ended.abort();
  }, []);

  if (!chosen) return html`<${NewItem} table=${table} />`;
  const { item, error } = state;
  const isGone = error?.status === 404 && error.code === "not_found";
  // A read after a write is to see it, whichever replica answers.
  const done = (response) => {
    setEdited(null);
    return look({ session: response?.headers.get("gamut-session") });
  };
  const editor = (text, isDocument, known = item) => setEdited({ text, isDocument, known });
  return html`<section aria-label="Item" ref=${section}><h2><code>${keyText(chosen)}</code></h2>
    ${isGone && !edited && html`<p>Item not found.</p>${table.conflict === "counter"
      ? html`<${Counter} ...${{ table, chosen, done }} />`
      : html`<button type="button" onClick=${() => editor("{}", true, null)}>Create item</button>`}`}
    ${!isGone && html`<${Failure} error=${error} />`}
    ${edited
      ? html`<${Editor} ...${{ table, chosen, edited, done, setEdited }} />`
      : item && (item.siblings
          ? html`<${Siblings} ...${{ table, chosen, item, editor, done }} />`
          : html`<${Value} ...${{ table, chosen, item, editor, done }} />`)}</section>`;
}

function NewItem({ table }) {
  const [typed, setTyped] = useState("");
  const open = (event) => {
    event.preventDefault();
    location.hash = linkTo(table.name, { key: typed });
  };
  return html`<section><h2>Open an item</h2><p>Select an item in the list, or enter a key to open or create one.</p>
    <form class="field" onSubmit=${open}><label class="vh" for="new">Key</label>
      <input id="new" value=${typed} onInput=${(event) => setTyped(event.target.value)} placeholder="key" spellcheck="false" autocapitalize="off" />
      <button disabled=${!typed}>Open</button></form></section>`;
}

function Value({ table, chosen, item, editor, done }) {
  const [isWhole, setWhole] = useState(false);
  const text = item.text === null ? null : item.isDocument ? pretty(item.text) : item.text;
  // A text field would make all line ends alike.
  const canEdit = text !== null && !(/\r\n/.test(text) && /(^|[^\r])\n/.test(text));
  const written = writtenAt(item.version);
  return html`<p>${item.isDocument ? "Document" : item.text === null ? "Binary" : "Text"}, ${size(item.size)}, written ${length(Date.now() - written)} ago, at ${clock(written)}.
      ${item.expires && ` It expires at ${new Date(item.expires).toLocaleString("en-GB")}.`}</p>
    <div class="item"><pre tabindex="0">${text === null ? "Binary data cannot be displayed." : isWhole ? text : text.slice(0, SHOWN_MAX)}</pre>
      ${text !== null && text.length > SHOWN_MAX && !isWhole && html`<button type="button" onClick=${() => setWhole(true)}>Show the full value</button>`}
      <div class="buttons">${table.conflict === "counter"
        ? html`<${Counter} ...${{ table, chosen, done }} />`
        : canEdit && html`<button type="button" onClick=${() => editor(text, item.isDocument)}>Edit</button>`}
        <${Delete} ...${{ table, chosen, item, done }} /></div></div>`;
}

function Delete({ table, chosen, item, done }) {
  const [error, setError] = useState(null);
  const go = () => remove(table, chosen, item).then(done, setError);
  return html`<${Confirm} question=${html`Delete <code>${keyText(chosen)}</code>?`} yes="Delete" onYes=${go}>Delete</${Confirm}><${Failure} error=${error} />`;
}

function Counter({ table, chosen, done }) {
  const [amount, setAmount] = useState("1");
  const [error, setError] = useState(null);
  const go = (event) => {
    event.preventDefault();
    add(table, chosen, amount).then(done, setError);
  };
  return html`<form class="buttons" onSubmit=${go}><label for="amount">Add</label>
    <input id="amount" type="number" step="1" value=${amount} onInput=${(event) => setAmount(event.target.value)} style="width:9ch" />
    <button>Add</button></form><${Failure} error=${error} />`;
}

/** @param edited the text, and what was read before; without that the item is to be new */
function Editor({ table, chosen, edited, done, setEdited }) {
  const { text, isDocument, known } = edited;
  const [error, setError] = useState(null);
  const [isSaving, setSaving] = useState(false);
  const save = async (event) => {
    event.preventDefault();
    setSaving(true);
    try {
      const body = known?.text?.includes("\r\n") && !isDocument ? text.replace(/\r?\n/g, "\r\n") : text;
      done(await write(table, chosen, body, isDocument, known));
    } catch (failure) {
      setError(failure);
      setSaving(false);
    }
  };
  const isTaken = error?.status === 412;
  return html`<form onSubmit=${save}><p>${keepsAll(table) ? "Concurrent writes are kept as siblings." : "The value is saved only if the item has not changed since you loaded it."}</p>
    <label class="vh" for="value">Value</label>
    <textarea id="value" rows=${Math.min(24, text.split("\n").length + 1)} spellcheck="false" value=${text} onInput=${(event) => setEdited({ ...edited, text: event.target.value })}></textarea>
    <p><label><input type="checkbox" checked=${isDocument} onChange=${(event) => setEdited({ ...edited, isDocument: event.target.checked })} /> JSON document</label></p>
    <${Failure} error=${isTaken ? new Error("Another client modified this item after you loaded it. Copy your changes, then reload the item.") : error} />
    <div class="buttons"><button class="main" disabled=${isSaving}>Save</button><button type="button" onClick=${() => setEdited(null)}>Cancel</button>
      ${isTaken && html`<button type="button" onClick=${() => done()}>Reload item</button>`}</div></form>`;
}

const linesOf = (value) => valueText(value, true).split("\n");
const bare = (line) => line.replace(/,$/, "");

function Siblings({ table, chosen, item, editor, done }) {
  const { siblings } = item;
  const [error, setError] = useState(null);
  const all = siblings.map((sibling) => new Set(linesOf(sibling).map(bare)));
  const isEverywhere = (line) => all.every((lines) => lines.has(bare(line)));
  const canMerge = isExact && siblings.every((sibling) => isObject(sibling.document));
  const keep = (sibling) =>
    write(table, chosen, bodyOf(sibling), "document" in sibling, { ...item, expires: sibling.expires }).then(done, setError);
  // It stays as long as the one that stays longest.
  const expires = siblings.every((sibling) => sibling.expires) ? siblings.map((sibling) => sibling.expires).sort().at(-1) : undefined;
  const merge = () => editor(JSON.stringify(union(siblings.map((sibling) => sibling.document)), null, 2), true, { ...item, expires });
  return html`<p>${plural(siblings.length, "value")} were written concurrently (siblings). Differences are highlighted.</p>
    <div class="sib">${siblings.map((sibling) => html`<div key=${sibling.version}>
        <h3>Written at ${clock(writtenAt(sibling.version))}</h3><p class="soft">${length(Date.now() - writtenAt(sibling.version))} ago</p>
        <pre>${linesOf(sibling).map((line, i) => (isEverywhere(line) ? line + "\n" : html`<mark key=${i}>${line}</mark>${"\n"}`))}</pre>
        ${(isExact || !("document" in sibling)) && html`<button type="button" onClick=${() => keep(sibling)}>Keep this value</button>`}</div>`)}
      <div class="merge"><p><b>Neither writer had seen the other’s value.</b> <span class="soft">Your write replaces the siblings shown here, but not any later ones.</span></p>
        ${canMerge && html`<button type="button" class="main" onClick=${merge}>Merge</button>`}</div></div>
    <${Failure} error=${error} />`;
}
