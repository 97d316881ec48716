// Charts of the history that the node retains. A null value is unknown, and leaves a gap.
import { html } from "./vendor/preact.js";
import { retained } from "./history.js";
import { count, millis, percent, size } from "./text.js";

const SPAN_MIN_MILLIS = 300_000;

/** A line does not bridge more sampling intervals than this. */
const GAP_INTERVALS = 2.5;

const minute = (time) => new Date(time).toLocaleTimeString("en-GB", { hour: "2-digit", minute: "2-digit" });

const latency = (micros) => (micros ? `${millis(micros)} ms` : "no requests");

/** Returns an SVG path in a square of 100 units. A value between two gaps is a dot. */
function pathOf(values, top, { times, from, to, gap }) {
  return values.map((value, i) => {
    if (value === null) return "";
    const point = `${((100 * (times[i] - from)) / (to - from)).toFixed(2)} ${(100 - (100 * value) / top).toFixed(1)}`;
    return i > 0 && values[i - 1] !== null && times[i] - times[i - 1] <= gap ? `L${point}` : `M${point}h0`;
  }).join("");
}

/** The vertical axis starts at 0, and ends at the greatest value or at `least`. */
function Chart({ title, values, format = count, least = 1, extreme = "max", axis }) {
  const known = values.filter((value) => value !== null);
  const last = values.at(-1) ?? null;
  return html`<figure class="chart" aria-label=${title}>
    <figcaption>${title}<b>${last === null ? "unknown" : format(last)}</b></figcaption>
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true"><path d=${pathOf(values, Math.max(least, ...known), axis)} /></svg>
    <p><span>${minute(axis.from)}</span><span>${known.some((value) => value > 0) && `${extreme} ${format(Math[extreme](...known))}`}</span><span>${minute(axis.to)}</span></p>
  </figure>`;
}

/** @param chartsOf returns the properties of each chart for a history */
function LastHour({ cluster, note = "", chartsOf }) {
  const history = retained();
  const times = (history?.times ?? []).map((time) => Date.parse(time));
  const to = Math.max(Date.parse(cluster.time), ...times);
  const axis = { times, to, from: Math.min(to - SPAN_MIN_MILLIS, ...times), gap: GAP_INTERVALS * history?.intervalMillis };
  return html`<section class="full" aria-label="Last hour"><h2>Last hour</h2>${times.length === 0
    ? html`<p>No samples from ${cluster.node} yet. A node’s history starts when the node starts.</p>`
    : html`<p>Sampled by ${cluster.node} every ${history.intervalMillis / 1000} seconds since ${minute(times[0])}. ${note}</p>
      <div class="history">${chartsOf(history).map((chart) => html`<${Chart} key=${chart.title} ...${chart} axis=${axis} />`)}</div>`}</section>`;
}

/** Combines a metric of the nodes that reported it. */
const across = ({ times, nodes }, metric, pick) => times.map((_, i) => {
  const known = nodes.map((node) => node[metric][i]).filter((value) => value !== null);
  return known.length ? pick(...known) : null;
});

export const ClusterHistory = ({ cluster }) => html`<${LastHour} cluster=${cluster} note="Each sample covers the nodes that reported the metric." chartsOf=${(history) => [
  { title: "Requests per second", values: history.perSecond },
  { title: "Rejected per second", values: history.refusedPerSecond },
  { title: "Highest p99 latency", values: history.p99Micros, format: latency },
  { title: "Highest utilization", values: across(history, "busyPercent", Math.max), format: percent, least: 100 },
  { title: "Highest memory use", values: across(history, "memoryBytes", Math.max), format: size },
  { title: "Lowest free disk space", values: across(history, "freeDiskBytes", Math.min), format: size, extreme: "min" },
]} />`;

export const NodeHistory = ({ cluster, node }) => html`<${LastHour} cluster=${cluster} chartsOf=${(history) => {
  const own = history.nodes.find((each) => each.node === node) ?? {};
  return [
    { title: "Event loop utilization", values: own.busyPercent ?? [], format: percent, least: 100 },
    { title: "Disk utilization", values: own.diskBusyPercent ?? [], format: percent, least: 100 },
    { title: "Memory", values: own.memoryBytes ?? [], format: size },
    { title: "Free disk space", values: own.freeDiskBytes ?? [], format: size, extreme: "min" },
  ];
}} />`;
