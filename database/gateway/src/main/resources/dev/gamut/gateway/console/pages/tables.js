import { html, useState } from "../vendor/preact.js";
import { loadOf } from "../history.js";
import { Spark, State, Verdict } from "../parts.js";
import { count, millis, plural, size } from "../text.js";

const SHOWN_MAX = 100;

const troubles = (table) => table.troubles ?? [];

/** Those in trouble first, then the busiest. */
export const byTrouble = (one, other) =>
  (troubles(other).length > 0) - (troubles(one).length > 0) || (other.perSecond ?? 0) - (one.perSecond ?? 0) || one.name.localeCompare(other.name);

/** Returns the size of a table's items on all its replicas: a lower bound if a node does not report it. */
export function sizeOf(table) {
  const shares = Object.values(table.byNode ?? {});
  const known = shares.filter((share) => share.bytes !== undefined);
  const bytes = known.reduce((sum, share) => sum + share.bytes, 0);
  if (known.length > 0 && known.length === shares.length) return size(bytes);
  return bytes > 0 ? `≥ ${size(bytes)}` : "unknown";
}

const Figure = ({ value, kind = "w" }) => html`<td class=${`num ${kind}${value ? "" : " zero"}`}>${count(value)}</td>`;

export const TableRows = ({ tables }) => html`<table>
  <thead><tr><th>table</th><th class="w">strategy</th><th class="w w2">trend</th><th class="num">requests/s</th><th class="num w">rejected/s</th><th class="num w">p99 ms</th><th class="num">size</th><th>state</th></tr></thead>
  <tbody>${tables.map((table) => html`<tr key=${table.name}>
    <th scope="row"><a href=${"#/tables/" + encodeURIComponent(table.name)}>${table.name}</a></th>
    <td class="w soft nb">${table.strategy}</td>
    <td class="w w2"><${Spark} samples=${loadOf(table.name)} /></td>
    <${Figure} value=${table.perSecond} kind="" /><${Figure} value=${table.refusedPerSecond} />
    <td class="num w">${millis(table.p99Micros)}</td><td class="num nb">${sizeOf(table)}</td>
    <td>${troubles(table).length === 0
      ? html`<${State}>available</${State}>${table.becomes && html`<small>migrating: ${table.becomes.progress}</small>`}`
      : html`<${State} kind="wait">${troubles(table)[0]}</${State}>${troubles(table).slice(1).map((each) => html`<small key=${each}>${each}</small>`)}`}</td></tr>`)}</tbody></table>`;

export function Tables({ cluster }) {
  const [typed, setTyped] = useState("");
  const wanted = typed.trim().toLowerCase();
  const found = cluster.tables
    .filter((table) => table.name.toLowerCase().includes(wanted) || table.strategy.includes(wanted))
    .sort(byTrouble);
  const inTrouble = cluster.tables.filter((table) => troubles(table).length > 0).length;
  return html`<div class="board"><${Verdict} first=${plural(cluster.tables.length, "table") + "."}
      second=${inTrouble > 0 && `${count(inTrouble)} ${inTrouble === 1 ? "needs" : "need"} attention.`} kind="wait"
      lead="Each table’s replication strategy sets its trade-off between consistency, availability and latency."
      steps=${[{ title: "Create a table", text: "Add --help for a description of the strategies.", command: "gamut table create NAME --strategy consensus" }]} /></div>
    <div class="sheet"><section><h2>All tables</h2><p>Sizes are estimates, and include all replicas.</p>
      <div class="field" role="search"><label class="vh" for="filter">Filter by name or strategy</label>
        <input id="filter" type="search" placeholder="Filter by name or strategy" value=${typed} onInput=${(event) => setTyped(event.target.value)} /></div>
      <${TableRows} tables=${found.slice(0, SHOWN_MAX)} />
      ${found.length > SHOWN_MAX && html`<p class="soft">${plural(found.length - SHOWN_MAX, "more table")}. Use the filter to find them.</p>`}</section></div>`;
}
