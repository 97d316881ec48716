// For each table of the shop, its last 60 seconds: answered goes up, refused and unknown go down.
import { html, useState } from "../vendor/preact.js";
import { useWidth } from "../parts.js";
import { count, list, millis } from "../text.js";
import { seconds as duration } from "./lab-figures.js";
import { actionsIn, placeOf, SECONDS } from "./lab-time.js";

const WIDTH = 240;
const STEP = WIDTH / SECONDS;
const AXIS = 40;
const HEIGHT = 66;
const LINE_HEIGHT = 58;

/** Younger than this is how long a poll takes. */
const STALE_MILLIS = 1500;

/** The next of 1, 2, 3, 5, 10, so that the scale seldom changes. */
function nice(value) {
  const unit = 10 ** Math.floor(Math.log10(Math.max(1, value)));
  return unit * [1, 1.5, 2, 3, 4, 5, 7, 10].find((factor) => factor * unit >= value);
}

const columnOf = (second, range) => Math.round(second.at - range.from / 1000);

function bars(seconds, range, from, heightOf) {
  return seconds
    .map((second) => ({ x: columnOf(second, range) * STEP + 0.56, y: from(second), height: heightOf(second) }))
    .filter(({ height }) => height > 0)
    .map(({ x, y, height }) => `M${x.toFixed(2)} ${y.toFixed(1)}v${height.toFixed(1)}h${(STEP - 1.12).toFixed(2)}v${(-height).toFixed(1)}z`)
    .join("");
}

/** Both directions have one scale. What does not fit goes to the edge: the figure above says how much it is. */
function Requests({ seconds, range }) {
  const unit = (AXIS - 2) / nice(Math.max(1, ...seconds.map((second) => second.answered)));
  const room = HEIGHT - AXIS - 2;
  const least = (value) => (value > 0 ? Math.max(1.5, value * unit) : 0);
  const unknown = (second) => Math.min(room, least(second.unknown));
  const refused = (second) => Math.min(room - unknown(second), least(second.refused));
  return html`<svg class="ch" viewBox=${`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
    <path class="yes" d=${bars(seconds, range, (second) => AXIS - 1 - second.answered * unit, (second) => second.answered * unit)} />
    <path class="dk" d=${bars(seconds, range, () => AXIS + 1.5, unknown)} />
    <path class="no" d=${bars(seconds, range, (second) => AXIS + 1.5 + unknown(second), refused)} />
    <path class="ax" d=${`M0 ${AXIS}H${WIDTH}`} /></svg>`;
}

/** A line with gaps where there is no value. */
function Line({ seconds, range, valueOf, least, kind }) {
  const top = nice(Math.max(least, ...seconds.map((second) => valueOf(second) ?? 0)));
  let isOn = false;
  const path = seconds.map((second) => {
    const value = valueOf(second);
    const move = isOn ? "L" : "M";
    isOn = value !== undefined;
    return isOn ? `${move}${((columnOf(second, range) + 0.5) * STEP).toFixed(1)} ${(LINE_HEIGHT - 3 - (value / top) * (LINE_HEIGHT - 6)).toFixed(1)}` : "";
  });
  return html`<svg class="ch" viewBox=${`0 0 ${WIDTH} ${LINE_HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
    <path class="ax" d=${`M0 ${LINE_HEIGHT - 0.5}H${WIDTH}`} /><path class=${kind} d=${path.join("")} /></svg>`;
}

/** What was done, and the second under the pointer, as lines through a chart. */
const Moments = ({ places, pointed }) => html`${places.map((place) => html`<i class="at" key=${place.key} style=${`left:${place.at}%`}></i>`)}
  ${pointed !== null && html`<i class="here" style=${`left:${(100 * (pointed + 0.5)) / SECONDS}%`}></i>`}`;

const Outcome = ({ value, word, kind, sites = "" }) =>
  html`<span class=${value > 0 ? kind : ""}><b>${count(value)}</b> ${word}${value > 0 ? sites : ""}</span>`;

/** Where requests were refused, if not everywhere. */
function sitesOf(table, outcome) {
  const sites = Object.entries(table.bySite ?? {});
  const some = sites.filter(([, last]) => last[outcome] > 0).map(([site]) => site);
  return some.length > 0 && some.length < sites.length ? ` at ${list(some)}` : "";
}

function Stale({ table, second, isNow }) {
  const old = second.staleMillis ?? 0;
  if (old < STALE_MILLIS) return html`<b>0 s</b> stale`;
  const site = Object.entries(table.bySite ?? {}).find(([, last]) => last.staleMillis >= STALE_MILLIS)?.[0];
  return html`<span class="wait"><b>${count(old / 1000)} s</b> stale${isNow && site ? ` on ${site}` : ""}</span>`;
}

const latency = (second) => (second.answered > 0 && second.p99Micros > 0 ? second.p99Micros / 1000 : undefined);

function Track({ table, range, places, pointed, onPoint }) {
  const isNow = pointed === null;
  const { seconds } = table;
  const second = (isNow ? seconds.at(-1) : seconds.find((each) => columnOf(each, range) === pointed)) ?? { answered: 0, refused: 0, unknown: 0 };
  const isStale = seconds.some((each) => each.staleMillis >= STALE_MILLIS);
  const moments = html`<${Moments} places=${places} pointed=${pointed} />`;
  return html`<div class="track"><h3>${table.name}<small>${table.strategy}</small></h3>
    <figure class="rq" onPointerMove=${onPoint}><figcaption><${Outcome} value=${second.answered} word="succeeded" />
        <${Outcome} value=${second.refused} word="rejected" kind="stop" sites=${isNow ? sitesOf(table, "refused") : ""} />
        <${Outcome} value=${second.unknown} word="unknown" kind="wait" /></figcaption>
      <div class="plot">${moments}<${Requests} seconds=${seconds} range=${range} /></div></figure>
    <figure onPointerMove=${onPoint}><figcaption>${latency(second) === undefined ? "no responses" : html`<b>${millis(second.p99Micros)} ms</b> p99`}</figcaption>
      <div class="plot">${moments}<${Line} seconds=${seconds} range=${range} valueOf=${latency} least=${10} kind="ln" /></div></figure>
    <figure onPointerMove=${onPoint}><figcaption><${Stale} table=${table} second=${second} isNow=${isNow} /></figcaption>
      <div class="plot">${moments}<${Line} seconds=${seconds} range=${range} valueOf=${(each) => each.staleMillis ?? 0} least=${10_000} kind=${isStale ? "lw" : "ln"} /></div></figure></div>`;
}

const LETTER_WIDTH = 7;

/** The newest action is always named, an older one only where the next leaves room. */
function Names({ places }) {
  const [element, width] = useWidth();
  let free = Infinity;
  const shown = [];
  for (const place of [...places].reverse()) {
    const end = (place.at * width) / 100;
    const size = place.text.length * LETTER_WIDTH + 12;
    const isEarly = end < size;
    if ((isEarly ? end + size : end) > free) continue;
    shown.push({ ...place, isEarly });
    free = isEarly ? end : end - size;
  }
  return html`<div class="did" ref=${element}>${shown.map((place) => html`<span key=${place.key} class=${place.isEarly ? "early" : ""} style=${`--x:${place.at}%`}>${place.text}</span>`)}</div>`;
}

export function Charts({ state, range }) {
  const [pointed, setPointed] = useState(null);
  const places = actionsIn(state, range).map((action) => ({ key: `${action.atMillis}${action.kind}`, at: placeOf(range, action.atMillis), text: action.text }));
  const onPoint = (event) => {
    if (event.pointerType === "touch") return;
    const box = event.currentTarget.getBoundingClientRect();
    setPointed(Math.min(SECONDS - 1, Math.max(0, Math.floor((SECONDS * (event.clientX - box.left)) / box.width))));
  };
  const when = pointed === null || pointed === SECONDS - 1 ? "now" : `${SECONDS - 1 - pointed} s ago`;
  return html`<section class="charts" onPointerLeave=${() => setPointed(null)}>
    <div class="lh"><h2>Requests in the last 60 seconds</h2><p>Successful requests are above the axis, rejected ones below. Hollow bars timed out with an unknown outcome.</p></div>
    <div class="track h" aria-hidden="true"><span></span><div class="rq"><span>requests per second <b>${when}</b></span><${Names} places=${places} /><${Moments} places=${places} pointed=${null} /></div>
      <span>latency <b>${when}</b></span><span>staleness <b>${when}</b></span></div>
    ${state.tables.map((table) => html`<${Track} key=${table.name} ...${{ table, range, places, pointed, onPoint }} />`)}
    <details><summary>Chart data</summary><${Figures} tables=${state.tables} /></details></section>`;
}

const sum = (seconds, outcome) => seconds.reduce((all, second) => all + (second[outcome] ?? 0), 0);
const most = (seconds, figure) => Math.max(0, ...seconds.map((second) => second[figure] ?? 0));

/** The same figures for those who do not see the charts. */
function Figures({ tables }) {
  const row = (label, seconds, isFirst, table) => html`<tr key=${table.name + label}>
    ${isFirst ? html`<th scope="rowgroup" rowspan="2">${table.name}</th>` : null}<th scope="row" class="when">${label}</th>
    ${["answered", "refused", "unknown"].map((outcome) => html`<td class="num" key=${outcome}>${count(sum(seconds, outcome))}</td>`)}
    <td class="num">${millis(most(seconds, "p99Micros"))}</td><td class="num">${duration(most(seconds, "staleMillis"))}</td></tr>`;
  return html`<div class="scroll" tabindex="0" role="region" aria-label="Chart data"><table class="figures">
    <thead><tr><th>table</th><th>last</th><th class="num">succeeded</th><th class="num">rejected</th><th class="num">unknown</th><th class="num">p99 ms</th><th class="num">staleness</th></tr></thead>
    ${tables.map((table) => html`<tbody key=${table.name}>${row("1 s", table.seconds.slice(-1), true, table)}${row("60 s", table.seconds, false, table)}</tbody>`)}</table></div>`;
}
