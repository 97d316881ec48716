// A shop runs on three nodes. People cut them off and kill them, and see what each table does.
import { html } from "../vendor/preact.js";
import { labKey, usePoll } from "../api.js";
import { Command, Confirm, Failure, State, Verdict } from "../parts.js";
import { length } from "../text.js";
import { Act, labelOf, useActions } from "./lab-actions.js";
import { Charts } from "./lab-charts.js";
import { useLately } from "./lab-figures.js";
import { actionsIn, placeOf, rangeOf, spansOf } from "./lab-time.js";
import { verdictOf } from "./lab-verdict.js";
import { Tour } from "./tour.js";

const POLL_MILLIS = 1000;

export function Lab({ cluster, route }) {
  const { data: state, error, again } = usePoll("/lab/state", POLL_MILLIS);
  const actions = useActions(state, again);
  const lately = useLately(state);
  if (!state) return html`<${Nothing} error=${error} />`;
  const range = rangeOf(state);
  return html`<div class="lab"><div class="board">
      <${Verdict} ...${verdictOf(lately)}><${Tour} ...${{ state: lately, cluster, route, actions }} /></${Verdict}>
      <${Failure} error=${actions.error ?? error} />
      <${Rules} rules=${state.rules ?? []} /><${Nodes} ...${{ state, range, actions }} /></div>
    <div class="sheet"><${Charts} state=${state} range=${range} /></div></div>`;
}

function Nothing({ error }) {
  const isLab = labKey() && error?.status !== 404;
  return html`<div class="board"><section class="say"><div aria-live="polite"><h1 class="quiet">${!error ? "Loading…" : isLab ? error.message : "The lab is not running here."}</h1>
    ${error && html`<p class="lead">This command starts a sample shop on three local nodes and prints the URL of the lab.</p>`}</div>
    ${error && html`<div><${Command}>gamut lab</${Command}></div>`}</section></div>`;
}

const RULE_STATES = { holds: "ok", waits: "wait", broken: "stop" };
const RULE_LABELS = { holds: "holds", waits: "pending", broken: "violated" };

const Rules = ({ rules }) => html`<section class="rules" aria-label="Invariants">${rules.map((rule) => html`<div key=${rule.id}>
  <${State} kind=${RULE_STATES[rule.state]}>${RULE_LABELS[rule.state]}</${State}><strong>${rule.title}</strong><p>${rule.text}</p></div>`)}</section>`;

const SHAPES = { serving: "ok", starting: "wait", paused: "pause", stopped: "stop", cut: "cut" };

function Nodes({ state, range, actions }) {
  const did = actionsIn(state, range);
  const order = state.nodes.map((node) => node.node);
  const warnings = state.nodes.map((node) => node.wipeWarning).filter(Boolean);
  return html`<section class="nodes" aria-label="Node states in the last 60 seconds">
    ${state.nodes.map((node, i) => html`<div class="node" key=${node.node}>
      <span class="who-is"><b>${node.node}</b><${NodeState} node=${node} now=${state.timeMillis} did=${state.actions ?? []} /></span>
      <div class="tl" aria-hidden="true">${did.filter((action) => action.node && order.indexOf(action.node) <= i).map((action) => html`<i key=${action.atMillis}
          class=${action.node === node.node ? "at from" : "at"} style=${`left:${placeOf(range, action.atMillis)}%`}></i>`)}
        ${spansOf(node, did, range).map((span, j) => html`<${Span} key=${j} ...${span} isFirst=${j === 0} />`)}</div>
      <${Buttons} node=${node} actions=${actions} /></div>`)}
    <${Shop} ...${{ state, range, did, actions }} />
    <p class="note">${warnings.length > 0 ? warnings.map((text) => `${text}.`).join(" ") : "All data is replicated, so a wipe loses nothing."}</p></section>`;
}

const APART_MILLIS = 40;

/** What is done to no node: the distance between all, and the load. */
function Shop({ state, range, did, actions }) {
  const { latencyMillis: apart, load } = state;
  const words = [load === "storm" && "storm", apart > 0 && `${apart} ms`].filter(Boolean);
  return html`<div class="node"><span class="who-is"><b>shop</b><${State} kind=${words.length ? "wait" : "ok"}>${words.join(", ") || "normal"}</${State}></span>
    <div class="tl" aria-hidden="true">${did.map((action) => html`<i key=${action.atMillis} class=${action.node ? "at" : "at from"} style=${`left:${placeOf(range, action.atMillis)}%`}></i>`)}
      <span class="span thin"></span></div>
    <div class="acts two-wide"><${Act} body=${{ action: "latency", millis: apart > 0 ? 0 : APART_MILLIS }} actions=${actions} label=${apart > 0 ? "Remove latency" : `Add ${APART_MILLIS} ms latency`} kind=${apart > 0 ? "main" : ""} />
      <${Act} body=${{ action: load === "storm" ? "calm" : "storm" }} actions=${actions} label=${load === "storm" ? "Stop retry storm" : "Start retry storm"} kind=${load === "storm" ? "main" : ""} /></div></div>`;
}

/** A piece of a node's line, begun by the shape of the state that it went into. */
const Span = ({ from, to, is, isFirst }) => html`<span class=${`span ${is}`} style=${`left:${from}%;width:${to - from}%`}></span>
  ${!isFirst && html`<span class=${`turn ${is}`} style=${`left:${from}%`}><svg><use href=${"#" + (SHAPES[is] ?? "stop")} /></svg></span>`}`;

function NodeState({ node, now, did }) {
  const is = node.state === "serving" && node.isCut ? "cut" : node.state;
  const since = did.findLast((action) => action.node === node.node)?.atMillis ?? node.sinceMillis ?? now;
  const word = is === "cut" ? "isolated" : is;
  return html`<${State} kind=${SHAPES[is] ?? "stop"}>${word}${is === "serving" ? "" : ` ${length(now - since)}`}${node.isCut && is !== "cut" ? ", isolated" : ""}</${State}>`;
}

/** Four places that never move: what does not apply is dimmed, or gives way to its opposite. */
function Buttons({ node, actions }) {
  const { node: name, state: is, isCut } = node;
  const button = (action, kind = "") => html`<${Act} body=${{ action, node: name }} actions=${actions} label=${labelOf(action)} kind=${kind} />`;
  const wiping = actions.doing[name];
  return html`<div class="acts">${is === "stopped" ? button("start", "main") : button("kill")}
    ${is === "paused" ? button("resume", "main") : is === "serving" ? button("pause") : html`<button type="button" disabled>Pause</button>`}
    <${Confirm} aria-label=${`Wipe ${name}`} aria-disabled=${wiping ? "true" : undefined} yes=${`Wipe ${name}`} onYes=${() => actions.act({ action: "wipe", node: name })}
      question=${`${node.wipeWarning ?? `Wipe ${name}? Its data is deleted and then rebuilt from the other nodes. No writes are lost`}.`}>${wiping?.body.action === "wipe" ? "Wiping" : "Wipe"}</${Confirm}>
    ${isCut ? button("heal", "main") : button("cut")}</div>`;
}
