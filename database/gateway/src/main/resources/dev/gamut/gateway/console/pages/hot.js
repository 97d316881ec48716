// The busiest keys, partitions and tables, as `gamut hot` reports them.
import { html } from "../vendor/preact.js";
import { usePoll } from "../api.js";
import { keyOf, keyText, linkTo } from "../items.js";
import { Asking, Failure, Meter, NodeLink, TableLink, Verdict } from "../parts.js";
import { count, millis, plural, sentence } from "../text.js";

const POLL_MILLIS = 2000;

export function HotKeys({ cluster }) {
  const { data, error } = usePoll("/v1/hot", POLL_MILLIS);
  if (!data) return html`<${Asking} error=${error} />`;
  const { keys = [], partitions = [], tables = [], advice = [] } = data;
  const names = cluster.tables.map((table) => table.name);
  return html`<div class="board"><${Verdict} first=${keys.length === 0 ? "No hot keys." : `${plural(keys.length, "hot key")}.`}
      lead="A key is listed if it receives at least 50 requests per second and 10% of its partition’s load. Rates are estimated from a sample of the last ten seconds."
      steps=${advice.slice(0, 3).map(({ what, text, command }) => ({ title: what, text: sentence(text.replace(/:$/, ""), names), command }))} isLoose /></div>
    <div class="sheet"><${Failure} error=${error} />
      ${keys.length > 0 && html`<${Keys} keys=${keys} names=${names} />`}
      ${tables.length === 0
        ? html`<p class="soft">No table that you can read received requests in the last second.</p>`
        : html`<${Partitions} partitions=${partitions} names=${names} /><${Tables} tables=${tables} names=${names} />`}</div>`;
}

/** The tables of global indexes have no page. */
const Name = ({ table, names }) => (names.includes(table) ? html`<${TableLink} name=${table} />` : table);

const RateHeads = () => html`<th class="num">requests/s</th><th class="num w">reads/s</th><th class="num w">writes/s</th>`;

const Rates = ({ of }) => html`<td class="num">${count(of.perSecond)}</td><td class="num w">${count(of.readsPerSecond)}</td><td class="num w">${count(of.writesPerSecond)}</td>`;

/** Without a sort key, the load is spread over several items of one partition key. */
function Key({ hot, names }) {
  const key = keyOf(hot);
  const isItem = "sort" in hot || "sortBase64" in hot;
  const text = html`<code dir="auto">${keyText(key)}${isItem ? "" : " / *"}</code>`;
  return isItem && names.includes(hot.table) ? html`<a class="cut-off" href=${linkTo(hot.table, key)}>${text}</a>` : html`<span class="cut-off">${text}</span>`;
}

const Keys = ({ keys, names }) => html`<section aria-label="Busiest keys"><h2>Busiest keys</h2>
  <table class="fixed"><thead><tr><th>key</th><th>table</th><th class="w">share of partition</th><${RateHeads} /></tr></thead>
  <tbody>${keys.map((hot) => html`<tr key=${JSON.stringify([hot.table, keyOf(hot)])}><th scope="row"><${Key} hot=${hot} names=${names} /></th><td><${Name} table=${hot.table} names=${names} /></td>
    <td class="w"><${Meter} part=${hot.percentOfPartition / 100}>${hot.percentOfPartition}%</${Meter}></td><${Rates} of=${hot} /></tr>`)}</tbody></table></section>`;

const Partitions = ({ partitions, names }) => html`<section><h2>Busiest partitions</h2>
  <table class="fixed"><thead><tr><th>table</th><th>partition ID</th><th class="w">leader</th><${RateHeads} /></tr></thead>
  <tbody>${partitions.map((each) => html`<tr key=${each.partition}><th scope="row"><${Name} table=${each.table} names=${names} /></th><td>${each.partition}</td>
    <td class="w">${each.leader ? html`<${NodeLink} name=${each.leader} />` : html`<span class="soft">none</span>`}</td><${Rates} of=${each} /></tr>`)}</tbody></table></section>`;

const Tables = ({ tables, names }) => html`<section><h2>Busiest tables</h2>
  <table class="fixed"><thead><tr><th>table</th><th>p99 ms</th><th class="w">rejected/s</th><${RateHeads} /></tr></thead>
  <tbody>${tables.map((each) => html`<tr key=${each.table}><th scope="row"><${Name} table=${each.table} names=${names} /></th><td>${millis(each.p99Micros)}</td>
    <td class="w">${count(each.refusedPerSecond)}</td><${Rates} of=${each} /></tr>`)}</tbody></table></section>`;
