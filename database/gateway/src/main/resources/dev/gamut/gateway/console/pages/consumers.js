import { html } from "../vendor/preact.js";
import { State, Verdict, usePart } from "../parts.js";
import { count, length, list, plural, sentence } from "../text.js";

const KINDS = { running: "ok", stopped: "pause", unknown: "wait" };

const byTrouble = (one, other) => (other.state === "stuck") - (one.state === "stuck") || other.lagMillis - one.lagMillis;

const lagOf = ({ state, lagMillis }) => (lagMillis >= 1000 ? length(lagMillis) : lagMillis > 0 ? "under 1 s" : state === "unknown" ? "unknown" : "none");

/** The lag of the consumers of one table, or of all tables. Shows nothing if there are none. */
export function Consumers({ cluster, table }) {
  const all = (cluster.consumers ?? []).filter((each) => !table || each.table === table).sort(byTrouble);
  const [shown, more] = usePart(all, 20, "consumer");
  if (cluster.consumersTrouble) return html`<section><h2>Consumers</h2><p class="soft">Consumer lag is unavailable. ${sentence(cluster.consumersTrouble)}</p></section>`;
  return all.length > 0 && html`<section aria-label="Consumers"><h2>Consumers</h2><p>Lag is the age of the oldest change that a consumer has not processed.</p>
    <table class="fixed"><thead><tr><th>consumer</th>${!table && html`<th>table</th>`}<th>state</th><th class="num">lag</th><th class="num w">partitions behind</th></tr></thead>
    <tbody>${shown.map((each) => html`<tr key=${each.table + "/" + each.consumer}>
      <th scope="row">${each.consumer}</th>${!table && html`<td><a href=${"#/changes/" + encodeURIComponent(each.table)}>${each.table}</a></td>`}
      <td><div><${State} kind=${KINDS[each.state] ?? "stop"}>${each.state}</${State}></div>
        ${each.stuckPartitions.length > 0 && html`<small>${each.stuckPartitions.length === 1 ? "partition" : "partitions"} ${list(each.stuckPartitions)}</small>`}</td>
      <td class="num nb">${lagOf(each)}</td><td class="num w">${count(each.partitionsBehind)}</td></tr>`)}</tbody></table>${more}</section>`;
}

const MEANINGS = {
  running: "An application runs the consumer, which is caught up or making progress.",
  stuck: "The consumer has not advanced in a partition for 30 seconds. Its handler fails or hangs: check the application’s log.",
  stopped: "No application runs the consumer. It resumes from its saved position.",
  expired: "Unprocessed changes have passed the table’s retention period. The application must call restart on the consumer.",
  unknown: "A partition or the locks could not be read, so the lag is a lower bound.",
};

export function ConsumersPage({ cluster }) {
  const all = cluster.consumers ?? [];
  const failing = all.filter((each) => ["stuck", "expired"].includes(each.state)).length;
  const first = cluster.consumersTrouble ? "Consumer status is unavailable." : all.length === 0 ? "No consumers." : `${plural(all.length, "consumer")}.`;
  return html`<div class="board"><${Verdict} first=${first} second=${failing > 0 && `${count(failing)} ${failing === 1 ? "needs" : "need"} attention.`}
      lead="A consumer processes the change feed of a table, and is listed once it has saved a position. Readers that track their own position, such as gamut watch, are not listed." /></div>
    <div class="sheet two"><${Consumers} cluster=${cluster} />
      <section><h2>States</h2><table class="fixed"><tbody>${Object.entries(MEANINGS).map(([state, text]) =>
        html`<tr key=${state}><th scope="row" style="width:11ch">${state}</th><td>${text}</td></tr>`)}</tbody></table></section></div>`;
}
