// The one picture of a cluster: a line is a node, a column a partition, and a head whoever answers
// for it. With more partitions than can be told apart, a column is a table.
import { html } from "./vendor/preact.js";
import { useWidth } from "./parts.js";
import { count, list, plural } from "./text.js";

const PARTITIONS_MAX = 100;
const ROWS_MAX = 2;

/** Behind by less is usual under load. */
const LATE_MILLIS = 2000;
const LATE_ENTRIES = 10_000;

const isOpen = (table) => table.strategy === "leaderless" || table.strategy === "multi-leader";

/** Nodes in the order of their sites, with the line of each. */
function lines(nodes, pitch, gap) {
  const sites = [...new Set(nodes.map((node) => node.site ?? ""))];
  const placed = [];
  let y = pitch / 2;
  sites.forEach((site, i) => {
    if (i > 0) y += gap;
    for (const node of nodes.filter((each) => (each.site ?? "") === site)) {
      placed.push({ node, site, y, isFirst: placed.at(-1)?.site !== site || placed.length === 0 });
      y += pitch;
    }
  });
  return { placed, height: y - pitch / 2 + 4, groups: sites.map((site) => placed.filter((line) => line.site === site)) };
}

/** What one replica of a partition is. */
export function replicaState(table, partition, replica) {
  if (!replica.role || replica.role === "damaged") return "gone";
  if (replica.role === "suspect" || replica.role === "rebuilding") return "late";
  if ((replica.behindMillis ?? 0) > LATE_MILLIS || (replica.lag ?? 0) > LATE_ENTRIES) return "late";
  if (isOpen(table)) return "open";
  if (replica.node === partition.leader) return table.strategy === "consensus" ? "lead" : "alone";
  return "tick";
}

function columnsOf(table, isSummed, busiest) {
  if (isSummed) {
    const most = Math.max(1, ...Object.values(table.byNode ?? {}).map((sum) => sum.leads));
    const marks = Object.entries(table.byNode ?? {}).map(([node, sum]) => ({
      node,
      state: sum.missing > 0 ? "gone" : isOpen(table) ? "open" : sum.leads > 0 ? (table.strategy === "consensus" ? "lead" : "alone") : "tick",
      size: (sum.leads / most) ** 2,
    }));
    return [{ key: table.name, marks }];
  }
  return table.partitionList.map((partition) => ({
    key: partition.partition,
    marks: partition.replicas.map((replica) => ({
      node: replica.node,
      state: replicaState(table, partition, replica),
      size: (partition.perSecond ?? 0) / busiest,
    })),
  }));
}

function Mark({ x, y, state, size, scale }) {
  const radius = (4 + 2.6 * Math.sqrt(size)) * scale;
  const small = 3.6 * scale;
  const tip = 4.4 * scale;
  switch (state) {
    case "gone":
      return html`<path class="gone" d=${`M${x - small} ${y - small}l${2 * small} ${2 * small}m0 ${-2 * small}l${-2 * small} ${2 * small}`} />`;
    case "late":
      return html`<circle class="late" cx=${x} cy=${y} r=${small} /><path class="half" d=${`M${x} ${y - small}a${small} ${small} 0 0 1 0 ${2 * small}z`} />`;
    case "open":
      return html`<path class="open" d=${`M${x} ${y - tip}l${tip} ${tip}l${-tip} ${tip}l${-tip} ${-tip}z`} />`;
    case "lead":
      return html`<circle class="head" cx=${x} cy=${y} r=${radius} />`;
    case "alone":
      return html`<rect class="head" x=${x - radius} y=${y - radius} width=${2 * radius} height=${2 * radius} />`;
    default:
      return html`<circle class="tick" cx=${x} cy=${y} r=${2.8 * scale} />`;
  }
}

function Column({ column, x, table, at, groups, scale }) {
  const live = column.marks.filter((mark) => mark.state !== "gone" && at[mark.node]);
  const parts = table.strategy === "multi-leader" ? groups : [groups.flat()];
  const stems = parts
    .map((group) => live.filter((mark) => group.some((line) => line.node.node === mark.node)).map((mark) => at[mark.node].y))
    .filter((ys) => ys.length > 1)
    .map((ys) => `M${x} ${Math.min(...ys)}V${Math.max(...ys)}`);
  return html`<g>${stems.length > 0 && html`<path class="stem" d=${stems.join("")} />`}
    ${column.marks.filter((mark) => at[mark.node]).map((mark) => html`<${Mark} key=${mark.node} x=${x} y=${at[mark.node].y} ...${mark} scale=${scale} />`)}</g>`;
}

/** Divides the tables into rows that fit, and a table that fits none into several. */
function rowsOf(bars, capacity) {
  const rows = [[]];
  let used = 0;
  for (const bar of bars) {
    for (let from = 0; from === 0 || from < bar.columns.length; from += capacity) {
      const columns = bar.columns.slice(from, from + capacity);
      const weight = Math.max(columns.length, Math.min(bar.least, capacity));
      if (used + weight > capacity && used > 0) {
        rows.push([]);
        used = 0;
      }
      rows.at(-1).push({ ...bar, columns, weight, from });
      used += weight;
    }
  }
  return rows;
}

/** As few rows as that takes, about as long as each other. */
function evenRowsOf(bars, capacity) {
  const fewest = rowsOf(bars, capacity).length;
  const total = bars.reduce((sum, bar) => sum + Math.max(bar.columns.length, bar.least), 0);
  let length = Math.min(capacity, Math.ceil(total / fewest));
  while (length < capacity && rowsOf(bars, length).length > fewest) length++;
  return rowsOf(bars, length);
}

const NAMES = { lead: "Raft leader", alone: "single leader", tick: "follower", open: "replica without a leader", late: "lagging", gone: "unavailable" };

function Key({ states, isSummed, hasLoad }) {
  const sign = (state) => html`<svg width="16" height="16" aria-hidden="true"><${Mark} x=${8} y=${8} state=${state} size=${0.4} scale=${1.1} /></svg>`;
  const more = isSummed ? "; leader size shows the partition count" : hasLoad ? "; leader size shows the load" : "";
  return html`<p class="key">
    <span><svg width="16" height="16" aria-hidden="true"><path class="st" d="M0 8H16" /></svg>rows are nodes, columns are ${isSummed ? "tables" : "partitions"}${more}</span>
    ${Object.keys(NAMES).filter((state) => states.has(state)).map((state) => html`<span key=${state}>${sign(state)}${NAMES[state]}</span>`)}
  </p>`;
}

const Names = ({ placed, isWide, nodeAt }) => placed.map(({ node, site, y, isFirst }) => {
  const isServing = node.state === "serving" || node.state === "cut";
  return html`<g key=${node.node}>
    ${nodeAt > 0 && isFirst && site && html`<text class="site" x="0" y=${y + 4.5}>${site.length > 14 ? site.slice(0, 13) + "…" : site}</text>`}
    <text class=${isServing ? "" : "stop"} x=${nodeAt} y=${y + 4.5}>${node.node}${isWide && !isServing ? " " + shortState(node) : ""}</text></g>`;
});

export const shortState = (node) => ({ silent: "unreachable", unreached: "unreachable" })[node.state] ?? node.state;

/** What the picture of a table says, for those who do not see it. */
function said(table) {
  const missing = Object.entries(table.byNode ?? {}).filter(([, sum]) => sum.missing > 0).map(([node]) => node);
  return `${table.name}: ${table.strategy}, ${plural(table.partitions, "partition")}, ` +
    (missing.length ? `replicas unavailable on ${list(missing)}` : "all replicas available");
}

/**
 * @param nodes of the cluster, as `/v1/cluster` has them
 * @param tables with their `partitionList`, or only sums
 * @param big for one table alone, with the number of each partition below it
 */
export function Score({ nodes, tables, big = false }) {
  const [element, width] = useWidth();
  return html`<figure class=${"score" + (big ? " big" : "")} ref=${element}>
    ${width > 0 && html`<${Drawn} ...${{ nodes, tables, big, width }} />`}</figure>`;
}

/** Where all stands, for a width in pixels. */
function layout({ nodes, tables, big, width }) {
  const partitions = tables.reduce((sum, table) => sum + table.partitions, 0);
  const isSummed = !big && (partitions > PARTITIONS_MAX || tables.some((table) => !table.partitionList));
  const { placed, height, groups } = lines(nodes, nodes.length > 14 ? 15 : big ? 28 : 22, big ? 18 : 16);
  const isWide = width >= 700;
  // A site that is one node, and has its name, is not named twice.
  const longest = isWide ? Math.min(14, Math.max(0, ...placed.map((line) => (line.site === line.node.node ? 0 : line.site.length)))) : 0;
  const nodeAt = longest ? longest * 7.2 + 12 : 0;
  const hasTrouble = isWide && nodes.some((node) => node.state !== "serving");
  const left = nodeAt + Math.max(...nodes.map((node) => node.node.length)) * 8 + (hasTrouble ? 84 : 12);
  const capacity = Math.max(4, Math.floor((width - left) / (isSummed ? 104 : big ? 34 : 17)));

  const busiest = Math.max(1, ...tables.flatMap((table) => (table.partitionList ?? []).map((each) => each.perSecond ?? 0)));
  // The tables come in the order of their trouble and load.
  const shown = isSummed ? tables.slice(0, capacity * ROWS_MAX) : tables;
  const bars = shown.map((table) => ({ table, columns: columnsOf(table, isSummed, busiest), least: isSummed || big ? 1 : 5 }));
  const rows = evenRowsOf(bars, capacity);
  const heaviest = Math.max(...rows.map((row) => row.reduce((sum, bar) => sum + bar.weight, 0)));
  const unit = Math.min((width - left - 1) / heaviest, isSummed ? 170 : big ? 150 : 46);
  const at = Object.fromEntries(placed.map((line) => [line.node.node, line]));
  return { placed, height, groups, at, isWide, nodeAt, left, unit, rows, bars, isSummed, busiest, scale: big ? 1.6 : 1.15 };
}

function Drawn({ nodes, tables, big, width }) {
  const plan = layout({ nodes, tables, big, width });
  const states = new Set(plan.bars.flatMap((bar) => bar.columns.flatMap((column) => column.marks.map((mark) => mark.state))));
  const hidden = tables.length - plan.bars.length;
  return html`${plan.rows.map((row, i) => html`<${Row} key=${i} row=${row} plan=${plan} big=${big} width=${width} />`)}
    ${hidden > 0 && html`<p class="key">${plural(hidden, "more table")} not shown</p>`}
    <${Key} states=${states} isSummed=${plan.isSummed} hasLoad=${plan.busiest > 1} />`;
}

function Row({ row, plan, big, width }) {
  const { placed, height, groups, left, unit } = plan;
  let right = left;
  const placedBars = row.map((bar) => {
    const from = right;
    right += bar.weight * unit;
    return { ...bar, x: from };
  });
  return html`<div class="row">
    ${!big && html`<div class="names" style=${`padding-left:${left}px`}>${row.map((bar) => html`
      <a key=${bar.table.name + bar.from} href=${"#/tables/" + encodeURIComponent(bar.table.name)} style=${`width:${bar.weight * unit}px`}
        title=${bar.table.name}>${bar.table.name}<small>${bar.table.strategy}</small></a>`)}</div>`}
    <svg width=${width} height=${height} role="img" aria-label=${row.map((bar) => said(bar.table)).join("; ")}>
      <${Names} ...${plan} />
      ${placed.map(({ node, y }) => html`<line key=${node.node} class=${"st" + (node.state === "serving" ? "" : " stop")} x1=${left} x2=${right} y1=${y} y2=${y} />`)}
      ${placedBars.map((bar) => html`<${Bar} key=${bar.table.name + bar.from} bar=${bar} plan=${plan} />`)}
      <${Border} x=${right} groups=${groups} />
    </svg>
    ${big && html`<${Numbers} ...${{ row, left, right, unit }} />`}</div>`;
}

function Bar({ bar, plan }) {
  const step = (bar.weight * plan.unit) / bar.columns.length;
  return html`<g><${Border} x=${bar.x} groups=${plan.groups} />
    ${bar.columns.map((column, i) => html`<${Column} key=${column.key} column=${column} x=${bar.x + (i + 0.5) * step} table=${bar.table} ...${plan} />`)}</g>`;
}

/** The number and load of each partition, below its column. */
const Numbers = ({ row, left, right, unit }) => html`<div class="cols" style=${`padding-left:${left}px;width:${right}px`} aria-hidden="true">
  ${row.flatMap((bar) => bar.columns.map((column, i) => html`<span key=${column.key}><b>${bar.from + i + 1}</b>${unit > 76 && html`<i>· ${count(bar.table.partitionList[bar.from + i].perSecond)}/s</i>`}</span>`))}</div>`;

const Border = ({ x, groups }) => html`<path class="bl" d=${groups.filter((group) => group.length).map((group) => `M${x} ${group[0].y}V${group.at(-1).y}`).join("")} />`;
