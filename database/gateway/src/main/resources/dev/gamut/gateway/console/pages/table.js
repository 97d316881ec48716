import { html, useState } from "../vendor/preact.js";
import { Meter, State, TableNotFound, Verdict } from "../parts.js";
import { Score, replicaState } from "../score.js";
import { count, length, millis, plural, sentence } from "../text.js";
import { keyIn } from "../items.js";
import { sitesOf, writable } from "../reach.js";
import { Data } from "./data.js";
import { Indexes, useIndexes } from "./indexes.js";
import { Item } from "./item.js";
import { stepsOf } from "./overview.js";
import { sizeOf } from "./tables.js";

const PARTITIONS_SHOWN = 20;
const DRAWN_MAX = 128;
const PICKED_MAX = 24;

/** What each strategy promises, in a sentence. */
const PROMISES = {
  consensus: "Reads are linearizable by default, and a minority of replicas can fail.",
  "single-leader": "The leader orders all writes and replicates them to its followers.",
  "multi-leader": "Each site accepts reads and writes, even during a network partition.",
  leaderless: "Any replica accepts writes, and requests wait for a quorum.",
  local: "The data is stored on one node, without replication.",
};

export function TablePage({ cluster, route }) {
  const table = cluster.tables.find((each) => each.name === route.path[1]);
  const chosen = keyIn(route.query);
  const indexes = useIndexes(table?.name);
  if (!table) return html`<${TableNotFound} name=${route.path[1]} />`;
  const trouble = table.troubles?.[0];
  const isDrawn = table.partitionList && table.partitionList.length <= DRAWN_MAX;
  return html`<div class="board">
      <${Verdict} first=${table.name} second=${trouble && sentence(trouble, cluster.nodes.map((node) => node.site))} kind="wait"
        lead=${html`${isServed(table, cluster) ? html`<b><${State}>Available.</${State}></b>` : html`<${State} kind="stop">Not fully available.</${State}>`} ${kindOf(table)}. ${PROMISES[table.strategy]} Size of all replicas: ${sizeOf(table)}.`} steps=${trouble ? stepsOf(cluster) : optionSteps(table)} />
      ${isDrawn && html`<${Score} nodes=${cluster.nodes} tables=${[table]} big />`}</div>
    <div class="sheet two">
      ${cluster.tables.length > 1 && cluster.tables.length <= PICKED_MAX && html`<nav class="pick full" aria-label="Other tables">${cluster.tables.map((each) =>
        html`<a key=${each.name} href=${"#/tables/" + encodeURIComponent(each.name)} aria-current=${each === table ? "page" : undefined}>${each.name}</a>`)}</nav>`}
      <${Data} table=${table} indexes=${indexes} chosen=${chosen} />
      <${Item} key=${JSON.stringify(chosen)} table=${table} chosen=${chosen} />
      <${Indexes} table=${table} indexes=${indexes} />
      <${Partitions} table=${table} />
    </div>`;
}

/** Whether every partition can be written from somewhere. */
function isServed(table, cluster) {
  const partitions = table.partitionList ?? [];
  const hasLeaders = ["leaderless", "multi-leader"].includes(table.strategy) || partitions.every((partition) => partition.leader);
  return hasLeaders && (partitions.length === 0 || (partitions.every((partition) => partition.reached === undefined) &&
    sitesOf(cluster).some((site) => !site.isAway && writable(table, site, cluster.nodes) === partitions.length)));
}

function kindOf(table) {
  const replicas = table.replicas > 1 ? `, ${table.replicas} replicas${table.strategy === "multi-leader" ? " per site" : ""}` : "";
  return sentence(`${table.strategy}, partitioned by ${table.partitionBy}${replicas}`).slice(0, -1) +
    (table.ttlMillis ? `; items expire after ${length(table.ttlMillis)}` : "");
}

const optionSteps = (table) => [
  { title: "Alter the table online", command: `gamut table alter ${table.name} --help` },
];

/** The replicas of a partition but its leader, in words. */
function Followers({ table, partition }) {
  const others = partition.replicas.filter((replica) => replica.node !== partition.leader);
  const behind = others.filter((replica) => !["tick", "open"].includes(replicaState(table, partition, replica)));
  const well = others.filter((replica) => !behind.includes(replica)).map((replica) => replica.node);
  return html`<span class="states">${behind.map((replica) => {
    const isGone = replicaState(table, partition, replica) === "gone";
    const lacks = replica.lacks ?? replica.lag;
    return html`<${State} key=${replica.node} kind=${isGone ? "stop" : "wait"}>${replica.node} ${isGone ? "unavailable" : "lagging"}${lacks ? `, ${count(lacks)} behind` : ""}</${State}>`;
  })}${well.length > 0 && html`<span>${well.join(", ")} <span class="soft">up to date</span></span>`}</span>`;
}

function Partitions({ table }) {
  const [isAll, setAll] = useState(false);
  const all = [...(table.partitionList ?? [])]
    .map((partition, i) => ({ ...partition, number: i + 1 }))
    .sort((one, other) => (other.perSecond ?? 0) - (one.perSecond ?? 0) || one.number - other.number);
  if (all.length === 0) return null;
  const busiest = Math.max(1, all[0].perSecond ?? 0);
  const hasLeader = !["leaderless", "multi-leader"].includes(table.strategy);
  return html`<section class="full"><h2>Partitions</h2>
    <p>Sorted by load. ${table.p99Micros ? `Table latency: p50 ${millis(table.p50Micros)} ms, p99 ${millis(table.p99Micros)} ms.` : ""}</p>
    <table><thead><tr><th>partition</th><th class="w">range start</th>${hasLeader && html`<th>leader</th>`}<th>${hasLeader ? "followers" : "replicas"}</th><th>requests/s</th></tr></thead>
    <tbody>${(isAll ? all : all.slice(0, PARTITIONS_SHOWN)).map((partition) => html`<tr key=${partition.partition}>
      <th scope="row">${partition.number}</th><td class="w soft"><span class="cut-off">${partition.from ?? "start of table"}</span></td>
      ${hasLeader && html`<td>${partition.leader ? html`<b>${partition.leader}</b>` : html`<${State} kind="stop">none</${State}>`}</td>`}
      <td><${Followers} ...${{ table, partition }} /></td>
      <td><${Meter} part=${(partition.perSecond ?? 0) / busiest}>${count(partition.perSecond)}</${Meter}></td></tr>`)}</tbody></table>
    ${all.length > PARTITIONS_SHOWN && !isAll && html`<p><button type="button" onClick=${() => setAll(true)}>Show all ${plural(all.length, "partition")}</button></p>`}</section>`;
}
