// The cluster's past: the history that the node retains, and what this tab has observed.
import { list } from "./text.js";

const KEPT_MILLIS = 600_000;
const EVENTS_MAX = 50;

const loads = new Map();
const events = [];
let before = null;
let fromNode = null;

/** When this tab began to look. */
export const begun = new Date();

/** Returns the latest response of `/v1/cluster/history`, or null. */
export const retained = () => fromNode;

export function retain(history) {
  fromNode = history;
}

/** Returns a table's request rates, oldest first: the node's samples, and then this tab's denser ones. */
export function loadOf(name) {
  const own = loads.get(name) ?? [];
  const rates = fromNode?.tables.find((table) => table.name === name)?.perSecond ?? [];
  const earlier = rates.map((value, i) => ({ at: Date.parse(fromNode.times[i]), value }));
  return [...earlier.filter(({ at, value }) => value !== null && at < (own[0]?.at ?? Infinity)), ...own];
}

/**
 * Returns the events, newest first: those that the nodes report, which reach back before this tab
 * was opened, and those that this tab observed.
 */
export function eventsOf(cluster) {
  const connections = (cluster.events ?? []).map(({ time, node, event }) => ({
    at: time,
    node,
    text: event === "disconnected" ? `${cluster.node} lost its connection to ${node}.` : `${cluster.node} reconnected to ${node}.`,
  }));
  const starts = cluster.nodes
    .filter((node) => node.uptimeMillis !== undefined && node.since)
    .map(({ node, since }) => ({ at: since, node, text: `${node} started.` }));
  return [...events, ...connections, ...starts].sort((one, other) => new Date(other.at) - new Date(one.at));
}

function note(at, text, node) {
  events.unshift({ at, text, node });
  events.length = Math.min(events.length, EVENTS_MAX);
}

export function remember(cluster) {
  const at = Date.parse(cluster.time);
  for (const table of cluster.tables) {
    const samples = loads.get(table.name) ?? [];
    samples.push({ at, value: table.perSecond ?? 0 });
    while (samples[0].at < at - KEPT_MILLIS) samples.shift();
    loads.set(table.name, samples);
  }
  if (before) compare(before, cluster);
  before = cluster;
}

function compare(old, now) {
  const at = now.time;
  const were = new Map(old.nodes.map((node) => [node.node, node]));
  for (const node of now.nodes) {
    const was = were.get(node.node);
    if (!was) note(at, `${node.node} joined the cluster.`, node.node);
    else if (was.state !== node.state) note(at, `${node.node} is ${node.state === "silent" ? "unreachable" : node.state}.`, node.node);
    were.delete(node.node);
  }
  for (const name of were.keys()) note(at, `${name} left the cluster.`);

  const tables = new Map(old.tables.map((table) => [table.name, table]));
  for (const table of now.tables) {
    const was = tables.get(table.name);
    tables.delete(table.name);
    if (!was) note(at, `Table ${table.name} was created.`);
    else compareLeaders(at, was, table);
  }
  for (const name of tables.keys()) note(at, `Table ${name} was dropped.`);
}

function compareLeaders(at, was, table) {
  const gained = Object.entries(table.byNode ?? {})
    .filter(([node, sum]) => sum.leads > (was.byNode?.[node]?.leads ?? 0))
    .map(([node]) => node);
  if (gained.length > 0) note(at, `${list(gained)} took over the leadership of partitions of ${table.name}.`);
}
