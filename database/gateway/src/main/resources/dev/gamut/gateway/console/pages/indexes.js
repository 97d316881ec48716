import { html } from "../vendor/preact.js";
import { usePoll } from "../api.js";
import { State } from "../parts.js";
import { plural } from "../text.js";

const POLL_MILLIS = 3000;

const pathOf = (table) => `/v1/tables/${encodeURIComponent(table)}/indexes`;

/** The indexes of a table, which are empty until they are loaded. */
export const useIndexes = (table) => usePoll(table ? pathOf(table) : null, POLL_MILLIS).data?.indexes ?? [];

export function Indexes({ table, indexes }) {
  if (indexes.length === 0) return null;
  return html`<section class="full"><h2>Indexes</h2>
    <table><thead><tr><th>index</th><th class="w">fields</th><th>kind</th><th>state</th></tr></thead>
    <tbody>${indexes.map((index) => html`<tr key=${index.name}>
      <th scope="row"><span class="cut-off">${index.name}</span></th>
      <td class="w soft"><span class="cut-off">${index.fields.join(", ")}</span></td>
      <td>${index.unique ? "unique" : index.synchronous ? "synchronous" : index.scope}</td>
      <td><${Build} table=${table} index=${index} /></td></tr>`)}</tbody></table>
    ${indexes.some((index) => index.state === "conflicts") && html`<p>Some documents have duplicate values or are too large for an index.
      The build completes once they are repaired. To list them, run <code>gamut index list ${table.name} --duplicates</code>.</p>`}</section>`;
}

/** Only a synchronous index has a state. Its progress requires the read privilege. */
function Build({ table, index }) {
  const isBuilding = index.state === "building";
  const { data } = usePoll(isBuilding ? `${pathOf(table.name)}/${encodeURIComponent(index.name)}` : null, POLL_MILLIS);
  if (isBuilding) return html`<${State} kind="wait">building${data?.percent === undefined ? "" : `, ${data.percent}% (${plural(data.indexed, "document")})`}</${State}>`;
  if (index.state === "conflicts") return html`<${State} kind="stop">conflicts</${State}>`;
  return index.state ? html`<${State}>ready</${State}>` : html`<span class="soft">not tracked</span>`;
}
