import { html } from "../vendor/preact.js";
import { ClusterHistory } from "../charts.js";
import { Meter, NodeLink, Verdict } from "../parts.js";
import { dataOptionOf } from "../reach.js";
import { Score } from "../score.js";
import { count, list, plural, sentence, since, size, when } from "../text.js";
import { Consumers } from "./consumers.js";
import { Events, NodeState } from "./node.js";
import { TableRows, byTrouble } from "./tables.js";

const TABLES_SHOWN = 12;

/** Those that do not serve first, then the busiest. */
const order = (one, other) =>
  (one.state === "serving") - (other.state === "serving") || (other.busyPercent ?? 0) - (one.busyPercent ?? 0);

/** What is to be done, as `gamut status` says it. */
export const stepsOf = ({ health, tables }) => [
  ...(health.remedies ?? []).map(({ text, command }) => {
    const started = /^gamut local start ([\w ]+?)(?: --data .*)?$/.exec(command ?? "");
    const healed = /^gamut local heal (\S+) (\S+)/.exec(command ?? "");
    if (healed) return { title: `Reconnect ${healed[1]} and ${healed[2]}`, text: "Pending writes then replicate automatically in both directions.", command };
    return started
      ? { title: `Start ${list(started[1].split(" "))}`, text: "A restarted node catches up automatically.", command }
      : { title: text.replace(/[:.]$/, ""), command };
  }),
  ...tables
    .filter((table) => table.partitionList?.some((partition) => partition.mayBeLost?.some((range) => !range.gone)))
    .slice(0, 1)
    .map((table) => ({
      title: "Check for lost writes",
      text: `A failed leader may hold unreplicated writes to ${table.name}.`,
      command: `gamut losses ${table.name}${dataOptionOf(health)}`,
    })),
];

export function verdictOf(cluster) {
  const { health, nodes, tables } = cluster;
  const [trouble, ...others] = health.what.split("; ");
  const names = [...nodes.flatMap((node) => [node.node, node.site]), ...tables.map((table) => table.name)];
  const more = others.map((each) => sentence(each, names)).join(" ");
  if (health.state === "healthy") {
    const partitions = tables.reduce((sum, table) => sum + table.partitions, 0);
    const load = tables.reduce((sum, table) => sum + (table.perSecond ?? 0), 0);
    return {
      first: tables.length ? "All tables are available." : "The cluster is ready.",
      lead: html`${plural(nodes.length, "node")}, ${plural(tables.length, "table")}, ${plural(partitions, "partition")}. <b>${plural(load, "request")} per second.</b>`,
      steps: [tables.length ? backupStep(cluster) : { title: "Create the first table", text: "Each table has its own replication strategy.", command: "gamut table create cities" }],
    };
  }
  const isServed = health.state === "degraded";
  return {
    first: isServed ? "All tables are available." : "Some data is unavailable.",
    second: sentence(trouble, names),
    kind: isServed && nodes.every((node) => node.state === "serving") ? "wait" : "stop",
    lead: html`${health.since ? `Since ${when(health.since)} (${since(health.since)}). ` : ""}<b>${more || consequence(tables)}</b>`,
    steps: stepsOf(cluster),
  };
}

/** What the missing replicas mean. */
function consequence(tables) {
  const short = tables.reduce((sum, table) => sum + Math.max(0, ...Object.values(table.byNode ?? {}).map((each) => each.missing)), 0);
  return short > 0 ? `${plural(short, "partition")} ${short === 1 ? "is" : "are"} under-replicated.` : "";
}

function backupStep({ lastBackup, backupSchedule }) {
  if (backupSchedule) return { title: `Scheduled backups: ${backupSchedule.state}`, text: backupSchedule.error ?? "The cluster runs the schedule automatically.", command: "gamut backup schedule show" };
  return lastBackup
    ? { title: `Last backup ${since(lastBackup.time)} ago`, text: "Back up at least once a day.", command: "gamut backup create DIRECTORY" }
    : { title: "Create the first backup", text: "Tables stay online during a backup.", command: "gamut backup create DIRECTORY" };
}

export function Overview({ cluster }) {
  const tables = [...cluster.tables].sort(byTrouble);
  return html`<div class="board"><${Verdict} ...${verdictOf(cluster)} />
      ${tables.length > 0 && html`<${Score} nodes=${cluster.nodes} tables=${isLarge(cluster) ? tables : cluster.tables} />`}</div>
    <div class="sheet two">
      <${ClusterHistory} cluster=${cluster} />
      <section class="full" aria-label="Tables"><h2>Tables</h2><p>Sorted by health, then by load. The trend shows up to an hour of requests. Sizes include all replicas.</p>
        <${TableRows} tables=${tables.slice(0, TABLES_SHOWN)} />
        ${tables.length > TABLES_SHOWN && html`<p><a href="#/tables">All ${count(tables.length)} tables</a></p>`}</section>
      <${Nodes} nodes=${cluster.nodes} />
      <div class="stack"><${Consumers} cluster=${cluster} /><${Events} cluster=${cluster} /></div>
    </div>`;
}

/** Where not all tables fit into the picture, it shows the first of this order. */
const isLarge = ({ tables }) => tables.some((table) => !table.partitionList);

const Size = ({ bytes, kind = "" }) => html`<td class=${`num nb ${kind}`}>${bytes === undefined ? html`<span class="soft">unknown</span>` : size(bytes)}</td>`;

function Nodes({ nodes }) {
  const hasSites = nodes.some((node) => node.site && node.site !== node.node);
  // Only users who can read all tables receive the data size.
  const hasData = nodes.some((node) => "dataBytes" in node);
  return html`<section aria-label="Nodes"><h2>Nodes</h2><p>Sorted by health, then by load.</p>
    <table><thead><tr><th>node</th>${hasSites && html`<th class="w">site</th>`}<th>state</th><th class="w">utilization</th><th class="num w">requests/s</th>${hasData && html`<th class="num w">data</th>`}<th class="num">free disk</th><th class="num">memory</th></tr></thead>
    <tbody>${[...nodes].sort(order).map((node) => html`<tr key=${node.node}>
      <th scope="row"><${NodeLink} name=${node.node} /></th>${hasSites && html`<td class="soft w">${node.site}</td>`}
      <td><${NodeState} node=${node} />
        ${(node.notes ?? []).map((note) => html`<small key=${note}>${note}</small>`)}</td>
      <td class="w">${node.busyPercent === undefined ? html`<span class="soft">unknown</span>` : html`<${Meter} part=${node.busyPercent / 100}>${node.busyPercent}%</${Meter}>`}</td>
      <td class="num w">${node.perSecond === undefined ? "" : count(node.perSecond)}</td>
      ${hasData && html`<${Size} bytes=${node.dataBytes} kind="w" />`}<${Size} bytes=${node.freeDiskBytes} /><${Size} bytes=${node.memoryBytes} /></tr>`)}</tbody></table></section>`;
}
