// The page of one node, and the parts that it shares with the overview.
import { html } from "../vendor/preact.js";
import { NodeHistory } from "../charts.js";
import { begun, eventsOf } from "../history.js";
import { State, TableLink, Verdict, usePart } from "../parts.js";
import { shortState } from "../score.js";
import { clock, count, length, percent, sentence, since, size, when } from "../text.js";

const KINDS = { serving: "ok", starting: "wait", joining: "wait", draining: "wait", paused: "pause", cut: "cut" };

/** For a node that responds, `since` is its start time, not the start of its state. */
const downSince = (node) => node.uptimeMillis === undefined && node.since;

export const NodeState = ({ node }) => html`<${State} kind=${KINDS[node.state] ?? "stop"}>${shortState(node)}</${State}>
  ${downSince(node) && html`<small>since ${when(node.since)}</small>`}`;

/** The events of one node, or of the whole cluster. */
export function Events({ cluster, node }) {
  const [shown, more] = usePart(eventsOf(cluster).filter((event) => !node || event.node === node), 10, "event");
  return html`<section aria-label="Events"><h2>Events</h2>
    <p>Connection changes since ${cluster.node} started, and other changes since you opened the console at ${clock(begun)}.</p>
    ${shown.length === 0
      ? html`<p class="soft">No events.</p>`
      : html`<ul class="log">${shown.map((event) => html`<li key=${event.at + event.text}><time>${when(event.at)}</time><span>${event.text}</span></li>`)}</ul>`}${more}</section>`;
}

export function NodePage({ cluster, route }) {
  const node = cluster.nodes.find((each) => each.node === route.path[1]);
  if (!node) return html`<div class="board"><${Verdict} first="Node not found." lead=${html`The <a href="#/">overview</a> lists the nodes of this cluster.`} /></div>`;
  const remarks = node.notes.map((text) => sentence(text, [node.node]));
  return html`<div class="board"><${Verdict} first=${`Node ${node.node} is ${shortState(node)}.`}
      lead=${[downSince(node) && `Down since ${when(node.since)} (${since(node.since)}).`, ...remarks].filter(Boolean).join(" ")} /></div>
    <div class="sheet two"><${NodeHistory} cluster=${cluster} node=${node.node} /><${Replicas} node=${node.node} tables=${cluster.tables} />
      <div class="stack"><${Details} node=${node} /><${Events} cluster=${cluster} node=${node.node} /></div></div>`;
}

const DETAILS = [
  ["Site", "site"],
  ["Membership", "membership"],
  ["Client address", "address"],
  ["HTTP address", "httpAddress"],
  ["Status request error", "trouble"],
  ["Release", "release"],
  ["Uptime", "uptimeMillis", length],
  ["Requests per second", "perSecond", count],
  ["Event loop utilization", "busyPercent", percent],
  ["Disk utilization", "diskBusyPercent", percent],
  ["Load shedding", "isRefusing", (is) => (is ? "active" : "inactive")],
  ["Data size", "dataBytes", size],
  ["Free disk space", "freeDiskBytes", size],
  ["Resident memory", "memoryBytes", size],
  ["Java heap in use", "heapBytes", size],
  ["Host memory", "hostMemoryBytes", size],
];

/** These are listed even if the node does not report them. */
const ALWAYS = ["freeDiskBytes", "memoryBytes"];

const Details = ({ node }) => html`<section aria-label="Details"><h2>Details</h2><table class="fixed facts"><tbody>
  ${DETAILS.filter(([, field]) => field in node || ALWAYS.includes(field)).map(([label, field, format = String]) => html`<tr key=${field}><th scope="row">${label}</th><td>${field in node ? format(node[field]) : "unknown"}</td></tr>`)}
  </tbody></table></section>`;

function Replicas({ node, tables }) {
  const [shown, more] = usePart(tables.filter((table) => table.byNode?.[node]), 100, "table");
  return html`<section><h2>Replicas</h2>${shown.length === 0
    ? html`<p>This node has no replicas of tables that you can read.</p>`
    : html`<table><thead><tr><th>table</th><th class="num">replicas</th><th class="num">leaders</th><th class="num w">lagging</th><th class="num">unavailable</th><th class="num w">size</th></tr></thead>
      <tbody>${shown.map(({ name, byNode: { [node]: sum } }) => html`<tr key=${name}><th scope="row"><${TableLink} name=${name} /></th>
        <td class="num">${count(sum.replicas)}</td><td class="num">${count(sum.leads)}</td><td class="num w">${count(sum.behind)}</td><td class="num">${count(sum.missing)}</td>
        <td class="num w nb">${sum.bytes === undefined ? "unknown" : size(sum.bytes)}</td></tr>`)}</tbody></table>`}${more}</section>`;
}
