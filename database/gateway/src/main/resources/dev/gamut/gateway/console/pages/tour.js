// The guided tour: seven experiments beside the verdict. How far each has come stays in this tab.
import { html, useEffect, useRef, useState } from "../vendor/preact.js";
import { usePoll } from "../api.js";
import { mends, Press, pressOf } from "./lab-actions.js";
import { EXPERIMENTS } from "./experiments.js";

const LOSSES_POLL_MILLIS = 2000;

const progress = new Map();
let lastShown = null;
const begin = (experiment, now) => ({ step: 0, node: experiment.node?.(now), totals: {} });
const isOver = (experiment, m) => m?.step === experiment.steps.length;

/** Adds the seconds that were not yet counted. */
function tally(m, state) {
  const totals = Object.fromEntries(state.tables.map((table) => {
    const sum = { answered: 0, refused: 0, unknown: 0, ...m.totals[table.name] };
    for (const second of table.seconds.filter((each) => each.at > m.countedTo)) {
      for (const outcome of ["answered", "refused", "unknown"]) sum[outcome] += second[outcome] ?? 0;
    }
    return [table.name, sum];
  }));
  return { ...m, totals, countedTo: Math.max(m.countedTo, ...state.tables.map((table) => table.seconds.at(-1)?.at ?? 0)) };
}

/** The second before the last action, or before now. */
const secondBefore = (state) => Math.floor((state.actions?.at(-1)?.atMillis ?? state.timeMillis) / 1000) - 1;

/** What an experiment remembers once the state has been looked at. */
export function advance(experiment, before, now) {
  let m = before;
  if (m.step === 0) m = { ...m, node: now.isActing ? m.node : experiment.node?.(now), countedTo: secondBefore(now.state), ...experiment.prepare?.(now) };
  else if (!isOver(experiment, m)) m = { ...tally(m, now.state), ...experiment.remember?.(now, m) };
  while (!isOver(experiment, m)) {
    const seen = experiment.steps[m.step].isDone(now, m);
    if (!seen) break;
    m = { ...m, ...seen, step: m.step + 1 };
  }
  return m;
}

export function Tour({ state, cluster, route, actions }) {
  const number = Number(route.path[1]);
  const experiment = EXPERIMENTS[number - 1];
  return experiment
    ? html`<${Experiment} key=${number} ...${{ number, experiment, state, cluster, actions }} />`
    : html`<${Index} />`;
}

const Done = ({ isDone }) => html`<svg aria-hidden="true"><use href=${isDone ? "#done" : "#todo"} /></svg>`;

/** Whoever comes by a link of the tour goes on here, and not at the top of the page. */
function useTitle(number) {
  const title = useRef(null);
  useEffect(() => {
    if (lastShown !== null) title.current.focus({ preventScroll: true });
    lastShown = number;
  }, []);
  return title;
}

function Index() {
  const title = useTitle(0);
  const next = EXPERIMENTS.findIndex((experiment, i) => !isOver(experiment, progress.get(i + 1)));
  const isBegun = progress.size > 0 && next > 0;
  return html`<section class="exp" aria-label="Guided tour"><h2 ref=${title} tabindex="-1">Seven one-minute experiments</h2>
    <ol class="index">${EXPERIMENTS.map((experiment, i) => html`<li key=${i}><${Done} isDone=${isOver(experiment, progress.get(i + 1))} />
      <a href=${`#/lab/${i + 1}`}>${experiment.title}</a>${isOver(experiment, progress.get(i + 1)) && html`<span class="vh">Done.</span>`}</li>`)}</ol>
    <div class="buttons"><a class="button main" href=${`#/lab/${Math.max(0, next) + 1}`}>${isBegun ? `Continue with experiment ${next + 1}` : "Start"}</a></div></section>`;
}

const Numbers = ({ number }) => html`<nav class="numbers" aria-label="Experiments"><span>Experiment</span>
  ${EXPERIMENTS.map((experiment, i) => html`<a key=${i} href=${`#/lab/${i + 1}`} aria-current=${i + 1 === number ? "page" : undefined}
    title=${experiment.title} aria-label=${`${i + 1}: ${experiment.title}`}>${i + 1}${isOver(experiment, progress.get(i + 1)) && html`<${Done} isDone />`}</a>`)}
  <a class="leave" href="#/lab">Exit</a></nav>`;

function Experiment({ number, experiment, state, cluster, actions }) {
  const [, redraw] = useState(0);
  const { data: lost } = usePoll(experiment.losses ? `/v1/tables/${experiment.losses}/losses?limit=100` : null, LOSSES_POLL_MILLIS);
  // Leaders move while one is killed, and the button must not offer to kill the next one then.
  const isActing = Object.keys(actions.doing).length > 0;
  const now = { state, cluster, lost, isActing };
  useEffect(() => {
    progress.set(number, advance(experiment, progress.get(number) ?? begin(experiment, now), now));
    redraw((count) => count + 1);
  }, [state, lost]);
  const title = useTitle(number);
  const m = progress.get(number) ?? begin(experiment, now);
  const again = () => {
    progress.delete(number);
    redraw((count) => count + 1);
  };
  return html`<section class="exp" aria-label="Guided tour"><${Numbers} number=${number} />
    <h2 ref=${title} tabindex="-1">${experiment.title}</h2>
    <p class="promise">${isOver(experiment, m) ? html`<b>${experiment.result(m)}</b>` : experiment.promise}</p>
    <ol>${experiment.steps.map((step, i) => html`<li key=${i} aria-current=${i === m.step ? "step" : undefined}><${Done} isDone=${i < m.step} />
      <span><b>${step.name(m)}</b> ${step.text}${i < m.step && html`<span class="vh"> Done.</span>`}</span></li>`)}</ol>
    ${experiment.exhibit && html`<${Exhibit} ...${experiment.exhibit} now=${now} m=${m} />`}
    <div class="buttons"><${Next} ...${{ number, experiment, m, state, actions, again }} /></div></section>`;
}

const Exhibit = ({ head, rows, now, m }) => html`<table class="exhibit"><thead><tr>${head.map((word) => html`<th key=${word}>${word}</th>`)}</tr></thead>
  <tbody>${rows(now, m).map((row, i) => html`<tr key=${i}>${row.map((cell, j) => html`<td key=${j}>${cell || "–"}</td>`)}</tr>`)}</tbody></table>`;

/** The one thing to do next. The button stays the same one, so that the keyboard stays on it. */
function Next({ number, experiment, m, state, actions, again }) {
  const { body, href, note, words: said } = nextOf({ number, experiment, m, state });
  const { words, ...press } = body ? pressOf(body, actions) : { words: said, isWaiting: !href, onPress: () => (location.hash = href) };
  return html`<${Press} kind="main" ...${press}>${words}</${Press}>
    ${note && html`<span class="soft">${note}</span>`}${href && html`<button type="button" onClick=${again}>Repeat</button>`}`;
}

function nextOf({ number, experiment, m, state }) {
  if (isOver(experiment, m)) {
    const next = EXPERIMENTS[number];
    return next ? { href: `#/lab/${number + 1}`, words: `Next: ${next.title.toLowerCase()}` } : { href: "#/lab", words: "All experiments" };
  }
  if (m.step === 0) {
    const [broken] = mends(state);
    if (broken) return { body: broken, note: "Clear the earlier fault first." };
    const starting = state.nodes.find((node) => node.state === "starting");
    if (starting) return { words: `Waiting for ${starting.node} to start` };
  }
  const step = experiment.steps[m.step];
  const body = step.action?.(m, state);
  return body ? { body } : { words: step.waits };
}
