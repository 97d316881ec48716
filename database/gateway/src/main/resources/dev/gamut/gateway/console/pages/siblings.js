import { html, useEffect, useRef, useState } from "../vendor/preact.js";
import { keyOf, keyText, linkTo, page } from "../items.js";
import { Failure, usePart } from "../parts.js";
import { count, plural } from "../text.js";

const PAGE_SIZE = 1000;

/** Goes through a table's items, and lists those that hold several values. */
export function Siblings({ table }) {
  const [state, setState] = useState({ found: [], looked: 0, token: null, isDone: false });
  const [isLooking, setLooking] = useState(false);
  const [error, setError] = useState(null);
  const [shown, more] = usePart(state.found, 100, "key");
  const ended = useRef(null);
  useEffect(() => () => ended.current?.abort(), []);

  const look = async () => {
    const { signal } = (ended.current = new AbortController());
    let now = state.isDone ? { found: [], looked: 0, token: null } : state;
    setLooking(true);
    setError(null);
    try {
      do {
        const { items, token } = await page(table.name, { token: now.token, limit: PAGE_SIZE }, signal);
        const found = items.filter((item) => item.siblings).map((item) => ({ ...keyOf(item), values: item.siblings.length }));
        now = { found: [...now.found, ...found], looked: now.looked + items.length, token, isDone: !token };
        setState(now);
      } while (now.token && !signal.aborted);
    } catch (failure) {
      if (!signal.aborted) setError(failure);
    }
    setLooking(false);
  };
  const { found, looked, isDone } = state;
  return html`<section><h2>Keys with siblings</h2><p>An application resolves siblings by reading the key and writing a merged value. You can also merge them here.</p>
    <div class="bar">${isLooking
        ? html`<button type="button" class="main" onClick=${() => ended.current.abort()}>Stop</button>`
        : html`<button type="button" class="main" onClick=${look}>${isDone ? "Scan again" : looked > 0 ? "Continue" : "Scan for siblings"}</button>`}
      <p aria-live="polite" class="soft">${looked > 0 || isDone ? `${isDone ? "All " : ""}${plural(looked, "item")} scanned${isDone || !isLooking ? "" : " so far"}: ${found.length === 0 ? "none has siblings" : `${count(found.length)} with siblings`}.` : isLooking ? "Scanning…" : "The scan reads the whole table in pages of 1,000 items."}</p></div>
    <${Failure} error=${error} />
    ${shown.length > 0 && html`<table class="fixed"><thead><tr><th>key</th><th class="num">values</th></tr></thead>
      <tbody>${shown.map((key) => html`<tr key=${keyText(key)}><th scope="row"><a class="cut-off" href=${linkTo(table.name, key)}><code dir="auto">${keyText(key)}</code></a></th><td class="num">${key.values}</td></tr>`)}</tbody></table>`}${more}</section>`;
}
