// What the shop is going through, in a sentence. It holds no figure that changes each second,
// because screen readers say it again whenever it changes.
import { html } from "../vendor/preact.js";
import { count, list, millis, plural } from "../text.js";
import { answers, lately, refuses, seconds, tableOf, usual, usualSum } from "./lab-figures.js";

const BREAKS = ["kill", "pause", "wipe", "cut", "latency", "storm"];

const isAway = (node) => node.state !== "serving";
const are = (nodes) => `${list(nodes.map((node) => node.node))} ${nodes.length === 1 ? "is" : "are"}`;

export function verdictOf(state) {
  const broken = (state.rules ?? []).find((rule) => rule.state === "broken");
  if (broken) return { first: "Invariant violated:", second: `“${broken.title}”.`, lead: broken.text };
  const away = state.nodes.filter(isAway);
  const cut = state.nodes.filter((node) => node.isCut && !isAway(node));
  if (2 * (away.length + cut.length) >= state.nodes.length) return withoutMajority(state, away, cut);
  if (cut.length > 0) return cutOff(state, cut);
  if (away.length > 0) return withoutNode(state, away);
  if (state.load === "storm") return storm(state);
  if (state.latencyMillis > 0) return distance(state);
  return calm(state);
}

function withoutMajority(state, away, cut) {
  if (away.length === state.nodes.length) {
    return { first: "All nodes are down.", second: "The shop is unavailable.", lead: "Start the nodes. Orders resume as soon as two of them are running." };
  }
  const isOpen = state.nodes.some((node) => answers(state, "carts", node.node));
  return {
    first: `${are([...away, ...cut])} unreachable.`,
    second: lately(state, "orders").answered > 0 ? "Orders need a majority." : isOpen ? "Orders fail, carts still work." : "Orders are unavailable.",
    lead: html`An order needs ${Math.floor(state.nodes.length / 2) + 1} of ${state.nodes.length} connected nodes. <b>Without that quorum, it is rejected.</b>`,
  };
}

function cutOff(state, cut) {
  const [{ node }] = cut;
  if (!refuses(state, "orders", node)) {
    return { first: `${node} is isolated.`, second: "Its orders are stalled.", kind: "cut", lead: "The other nodes detect the failure and elect new leaders." };
  }
  return {
    first: `Isolated ${node} rejects orders`,
    second: answers(state, "carts", node) ? "but still updates carts." : "until it reconnects.",
    kind: "cut",
    lead: html`Orders need a majority, so that nothing is sold twice. <b>Carts are multi-leader, so they stay writable in every site.</b>`,
  };
}

function withoutNode(state, away) {
  const [{ node, state: is }] = away;
  const { answered } = lately(state, "orders");
  const pause = tableOf(state, "orders")?.pauseMillis ?? 0;
  if (is === "starting") {
    return { first: `${node} is starting`, second: "and catching up.", kind: "wait", lead: "The other nodes serve its customers in the meantime." };
  }
  return {
    first: `${node} is ${is}.`,
    second: answered > 0 ? "The shop stays available." : "Orders wait for an election.",
    lead: html`The other nodes elect new leaders automatically. ${pause > 0 && html`<b>The longest gap between orders was ${seconds(pause)}.</b>`}`,
  };
}

function storm(state) {
  const refused = usualSum(state, "refused");
  return {
    first: "Retry storm:",
    second: refused > 0 ? "the nodes are shedding load." : "the nodes are keeping up.",
    kind: "wait",
    lead: html`<b>${plural(usualSum(state, "answered"), "request")} per second succeed</b>, and admission control rejects ${count(refused)}.`,
  };
}

function distance(state) {
  const order = usual(state, "orders", "p50Micros");
  const cart = usual(state, "carts", "p50Micros");
  return {
    first: `${state.latencyMillis} ms between the sites.`,
    second: order > cart + 500 * state.latencyMillis ? "Orders slow down, carts do not." : "",
    kind: "wait",
    lead: html`The median latency is ${millis(order)} ms for orders and ${millis(cart)} ms for carts.`,
  };
}

function calm(state) {
  const shopping = `${plural(state.customers, "customer")} are shopping.`;
  const waits = (state.rules ?? []).find((rule) => rule.state === "waits");
  if (waits) return { first: "All nodes are serving", second: "and catching up.", kind: "wait", lead: waits.text };
  return {
    first: state.actions?.some((action) => BREAKS.includes(action.kind)) ? "The cluster has recovered." : "The cluster is healthy.",
    second: shopping,
    kind: "",
    lead: html`Each of the three nodes is a separate site. <b>Isolate or kill one, and watch how each table responds.</b>`,
  };
}
