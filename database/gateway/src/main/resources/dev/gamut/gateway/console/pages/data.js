import { html, useEffect, useRef, useState } from "../vendor/preact.js";
import { isSame, keyOf, keyText, linkTo, page } from "../items.js";
import { Failure, State } from "../parts.js";
import { length, plural, valueText, writtenAt } from "../text.js";

const VALUE_SHOWN_MAX = 200;
const FIRST_PAGE = 20;
const PAGE = 100;

/** Input that an index query takes as a number or boolean, although it may be meant as a string. */
const LITERAL = /^(-?\d+(\.\d+)?([eE][+-]?\d+)?|true|false)$/;

/** The items of a table, a page at a time, found by their keys or by an index. */
export function Data({ table, indexes, chosen }) {
  const [typed, setTyped] = useState("");
  const [by, setBy] = useState("");
  const [options, setOptions] = useState({ where: "", sortFrom: "", sortTo: "", descending: false });
  const [search, setSearch] = useState({});
  const [found, setFound] = useState({ items: [], token: null, isDone: false });
  const [error, setError] = useState(null);

  const asking = useRef(null);
  const load = async (wanted, before) => {
    asking.current?.abort();
    asking.current = new AbortController();
    const { signal } = asking.current;
    try {
      const next = await page(table.name, { ...wanted, token: before.token, limit: before.token ? PAGE : FIRST_PAGE }, signal);
      if (wanted.index && !before.token && !next.token && next.items.length === 0 && LITERAL.test(wanted.equal)) {
        setSearch({ ...wanted, equal: JSON.stringify(wanted.equal) });
        return;
      }
      setFound({ items: [...before.items, ...next.items], token: next.token, isDone: true });
      setError(null);
    } catch (failure) {
      if (!signal.aborted) setError(failure);
    }
  };
  useEffect(() => {
    setFound({ items: [], token: null, isDone: false });
    load(search, { items: [] });
    return () => asking.current.abort();
  }, [table.name, search]);

  const find = (event) => {
    event.preventDefault();
    const text = typed.trim();
    const { sortFrom, sortTo, descending } = options;
    const where = options.where.trim();
    if (by) setSearch({ index: by, equal: text, where, descending });
    else if (text === "" || text.endsWith("*")) setSearch({ prefix: text.replace(/\*$/, ""), sortFrom, sortTo, where, descending });
    else if (sortFrom || sortTo || where || descending) setSearch({ within: text, sortFrom, sortTo, where, descending });
    else location.hash = linkTo(table.name, { key: text });
  };
  return html`<section><h2>Data</h2><p>${by ? 'Enter a value of the indexed field. 42 finds the number, or the string if no item has the number; "42" finds only the string.' : "Enter a key, or a prefix followed by *."}</p>
    <form class="field" role="search" onSubmit=${find}>
      ${indexes.length > 0 && html`<label class="vh" for="by">Search by</label><select id="by" value=${by} onChange=${(event) => setBy(event.target.value)}>
        <option value="">key</option>${indexes.map((index) => html`<option key=${index.name} value=${index.name}>index ${index.name}</option>`)}</select>`}
      <label class="vh" for="find">${by ? "Value" : "Key"}</label>
      <input id="find" value=${typed} onInput=${(event) => setTyped(event.target.value)} placeholder=${by ? "indexed value" : "key or prefix*"} spellcheck="false" autocapitalize="off" />
      <button class="main">Find</button>
      <${Options} options=${options} hasSortKeys=${!by} onChange=${(changed) => setOptions((before) => ({ ...before, ...changed }))} /></form>
    <${Failure} error=${error} />
    ${found.items.length > 0
      ? html`<${Rows} table=${table} items=${found.items} chosen=${chosen} />`
      : found.isDone && !found.token && html`<p class="soft">${search.prefix || search.index || search.within || search.where ? "No matching items." : "This table is empty."}</p>`}
    ${found.token && html`<p><button type="button" onClick=${() => load(search, found)}>Load more</button> <span class="soft">${plural(found.items.length, "item")} loaded</span></p>`}</section>`;
}

/** With any of these options, a key lists the items of that partition key. */
function Options({ options, hasSortKeys, onChange }) {
  const text = (name, label, placeholder) => html`<input name=${name} aria-label=${label} placeholder=${placeholder} value=${options[name]}
    onInput=${(event) => onChange({ [name]: event.target.value })} spellcheck="false" autocapitalize="off" />`;
  return html`<details style="flex-basis:100%"><summary>Filter and order</summary><div class="field">
    ${text("where", "Filter in JSON", 'filter, such as {"status":"open"}')}
    ${hasSortKeys && text("sortFrom", "First sort key", "first sort key")}
    ${hasSortKeys && text("sortTo", "End of the sort keys, exclusive", "before sort key")}
    <label><input type="checkbox" checked=${options.descending} onChange=${(event) => onChange({ descending: event.target.checked })} /> Descending</label></div></details>`;
}

/** The key column is only as wide as its longest key, which leaves the rest to the values. */
const keyWidth = (items) => `${24 + 8 * items.reduce((most, item) => Math.max(most, keyText(keyOf(item)).length), 4)}px`;

const Rows = ({ table, items, chosen }) => html`<table class="fixed items" style=${`--key:${keyWidth(items)}`}>
  <thead><tr><th class="key-column">key</th><th>value</th><th class="num w time-column">written</th></tr></thead>
  <tbody>${items.map((item) => {
    const key = keyOf(item);
    const text = item.siblings ? null : valueText(item);
    return html`<tr key=${keyText(key)}>
      <th scope="row"><a class="cut-off" href=${linkTo(table.name, key)} aria-current=${chosen && isSame(chosen, key) ? "true" : undefined}><code>${keyText(key)}</code></a></th>
      <td>${text === null ? html`<${State} kind="wait">${plural(item.siblings.length, "value")}</${State}>` : html`<code class="cut-off">${text.slice(0, VALUE_SHOWN_MAX)}</code>`}</td>
      <td class="num w soft nb">${item.version && `${length(Date.now() - writtenAt(item.version))} ago`}</td></tr>`;
  })}</tbody></table>`;
