// The seven experiments of the tour. A step is done when the state of the shop shows it: `isDone`
// then returns what is to be remembered for the sentence at the end.
import { html } from "../vendor/preact.js";
import { clock, count, list, millis, plural, valueText } from "../text.js";
import { answers, hasSeen, refuses, seconds, tableOf, usual, usualSum } from "./lab-figures.js";

const nodeOf = (state, name) => state.nodes.find((each) => each.node === name);
const lastNode = ({ state }) => state.nodes.at(-1).node;

/** The node that leads most partitions of a table. */
const leaderOf = (table) => ({ state, cluster }) => {
  const sums = Object.entries(cluster?.tables.find((each) => each.name === table)?.byNode ?? {});
  return sums.sort(([, one], [, other]) => other.leads - one.leads)[0]?.[0] ?? state.nodes[0].node;
};

const begunAt = (state, kind) => state.actions?.findLast((action) => action.kind === kind)?.atMillis ?? state.timeMillis;

const cutOff = (text) => ({
  name: (m) => `Isolate ${m.node}.`,
  text,
  action: (m) => ({ action: "cut", node: m.node }),
  isDone: ({ state }) => {
    const cut = state.nodes.filter((node) => node.isCut);
    return cut.length === 1 && { node: cut[0].node };
  },
});

const heal = (text, isDone = () => true) => ({
  name: (m) => `Reconnect ${m.node}.`,
  text,
  waits: "Waiting for the other nodes",
  action: (m, state) => nodeOf(state, m.node).isCut && { action: "heal", node: m.node },
  isDone: (now, m) => !nodeOf(now.state, m.node).isCut && isDone(now, m) && {},
});

const holds = (state, id) => state.rules?.find((rule) => rule.id === id)?.state === "holds";

const apart = {
  title: "Partition the network",
  promise: "During a network partition, a table stays either consistent or available. The shop has both kinds.",
  node: lastNode,
  steps: [
    cutOff("Its customers cannot reach any other node."),
    {
      name: () => "Compare orders with carts.",
      text: "Orders need a majority. Carts do not.",
      waits: "Waiting for a rejected order",
      isDone: ({ state }, m) => refuses(state, "orders", m.node) && answers(state, "carts", m.node) && {},
    },
    heal("Orders resume immediately, and carts converge within seconds.", ({ state }, m) => answers(state, "orders", m.node)),
  ],
  result: (m) =>
    `${m.node} rejected ${plural(m.totals.orders.refused, "order")}. Of ${plural(m.totals.carts.answered + m.totals.carts.refused, "cart request")}, ` +
    `${m.totals.carts.refused === 0 ? "none" : count(m.totals.carts.refused)} ${m.totals.carts.refused > 1 ? "were" : "was"} rejected.`,
};

const distance = {
  title: "Add latency between sites",
  promise: "Consistency has a cost even without failures: each consensus write waits for another node.",
  steps: [
    {
      name: () => "Add 40 ms of latency.",
      text: "That is about the round trip from Paris to Athens.",
      action: () => ({ action: "latency", millis: 40 }),
      isDone: ({ state }) => {
        const at = begunAt(state, "latency");
        return state.latencyMillis > 0 && { millis: state.latencyMillis, before: usual(state, "orders", "p50Micros", at) };
      },
    },
    {
      name: () => "Compare the latencies.",
      text: "Orders wait for another site. Carts are written locally and replicated asynchronously.",
      waits: "Measuring",
      isDone: ({ state }) =>
        hasSeen(state, 4) && { orders: usual(state, "orders", "p50Micros"), carts: usual(state, "carts", "p50Micros") },
    },
    {
      name: () => "Remove the latency.",
      text: "",
      action: () => ({ action: "latency", millis: 0 }),
      isDone: ({ state }) => state.latencyMillis === 0 && {},
    },
  ],
  result: (m) => `With ${m.millis} ms between the sites, the median latency was ${millis(m.orders)} ms for orders (previously ${millis(m.before)} ms) and ${millis(m.carts)} ms for carts.`,
};

const leader = {
  title: "Kill a leader",
  promise: "When a leader fails, the other nodes detect it and fail over automatically.",
  node: leaderOf("orders"),
  // The longest pause of a minute may have been before.
  prepare: ({ state }) => (state.nodes.some((node) => node.state === "stopped") ? {} : { pauseBefore: tableOf(state, "orders")?.pauseMillis }),
  steps: [
    {
      name: (m) => `Kill ${m.node}.`,
      text: "It leads some partitions of orders.",
      action: (m) => ({ action: "kill", node: m.node }),
      isDone: ({ state }) => {
        const stopped = state.nodes.find((node) => node.state === "stopped");
        return stopped && { node: stopped.node };
      },
    },
    {
      name: () => "Wait for new leaders.",
      text: "The two remaining nodes then serve all orders.",
      waits: "Waiting for new leaders",
      isDone: ({ state }, m) => {
        const last = tableOf(state, "orders")?.lately.at(-1);
        const { pauseMillis: pause } = tableOf(state, "orders") ?? {};
        return hasSeen(state, 2) && last.answered > 0 && last.refused + last.unknown === 0 && { pause, isPauseOld: pause <= m.pauseBefore };
      },
    },
    {
      name: (m) => `Restart ${m.node}.`,
      text: "It catches up automatically.",
      waits: "Waiting for the node to start",
      action: (m, state) => nodeOf(state, m.node).state === "stopped" && { action: "start", node: m.node },
      isDone: ({ state }, m) => nodeOf(state, m.node).state === "serving" && { isKept: holds(state, "money") && holds(state, "sold-once") },
    },
  ],
  result: (m) =>
    `Orders were unavailable for ${m.isPauseOld ? "less than " : ""}${seconds(m.pause)}; ` +
    `${m.totals.orders.unknown === 0 ? "no request" : plural(m.totals.orders.unknown, "request")} had an unknown outcome${m.isKept ? ", and no order was lost" : ""}.`,
};

const devices = {
  title: "Write concurrently",
  promise: "A customer updates the same cart from a phone and a laptop at the same time.",
  steps: [
    {
      name: () => "Update the cart on both devices.",
      text: "The writes are concurrent, so the cart has two values (siblings).",
      action: () => ({ action: "devices" }),
      isDone: ({ state }) => state.devices?.values > 1 && {},
    },
    {
      name: () => "Merge the siblings.",
      text: "The shop combines them the next time it reads the cart.",
      action: () => ({ action: "merge" }),
      isDone: ({ state }) => state.devices?.merged?.length > 0 && { devices: state.devices },
    },
  ],
  exhibit: { head: ["written by", "cart contents"], rows: ({ state }) => cartRows(state.devices) },
  result: ({ devices: { customer, merged } }) => `Both values were kept. The merged cart of ${customer} has ${plural(merged.length, "product")}: ${list(merged)}.`,
};

const cartRows = (seen) => [
  ["phone", seen?.phone ? list(seen.phone) : ""],
  ["laptop", seen?.laptop ? list(seen.laptop) : ""],
  ["merged", seen?.merged?.length ? list(seen.merged) : ""],
];

const OUTCOMES = { answered: "succeeded", refused: "rejected", unknown: "unknown" };

const readAt = (state, site, level) => state.reads?.find((read) => read.site === site && read.level === level);

const past = {
  title: "Read stale data",
  promise: "Each read has a consistency level. An eventual read may be stale; a linearizable read is current or fails.",
  node: lastNode,
  steps: [
    cutOff("It stops receiving writes from the other nodes."),
    {
      name: () => "Compare the reads.",
      text: "Eventual reads succeed but grow stale. Linearizable reads are rejected.",
      waits: "Waiting for stale reads",
      isDone: ({ state }, m) => readAt(state, m.node, "eventual")?.staleMillis > 3000 && readAt(state, m.node, "linearizable")?.outcome !== "answered" && {},
    },
    heal("All reads see the latest values again.", ({ state }, m) => readAt(state, m.node, "linearizable")?.outcome === "answered"),
  ],
  remember: ({ state }, m) => ({ oldest: Math.max(m.oldest ?? 0, readAt(state, m.node, "eventual")?.staleMillis ?? 0) }),
  exhibit: {
    head: ["read", "outcome", "staleness"],
    rows: ({ state }, m) =>
      ["eventual", "session", "linearizable"].map((level) => {
        const read = readAt(state, m.node, level);
        return [`${level}, at ${m.node}`, OUTCOMES[read?.outcome] ?? "", read?.outcome === "answered" ? seconds(read.staleMillis) : ""];
      }),
  },
  result: (m) => `While isolated, ${m.node} served eventual reads that were up to ${seconds(m.oldest)} stale. It rejected linearizable reads instead of returning stale data.`,
};

const storm = {
  title: "Cause a retry storm",
  promise: "Clients that retry failed requests make an overload worse. Load shedding keeps the nodes responsive.",
  steps: [
    {
      name: () => "Start the retry storm.",
      text: "The load multiplies, and every rejected request is retried.",
      action: () => ({ action: "storm" }),
      isDone: ({ state }) => state.load === "storm" && { before: usualSum(state, "answered", begunAt(state, "storm")) },
    },
    {
      name: () => "Watch the throughput.",
      text: "Excess requests are rejected immediately, and the rest succeed.",
      waits: "Measuring",
      // Whether some are too many depends on the machine.
      isDone: ({ state }) => hasSeen(state, 5) && { during: usualSum(state, "answered") },
    },
    {
      name: () => "Stop the retry storm.",
      text: "",
      action: () => ({ action: "calm" }),
      isDone: ({ state }) => state.load !== "storm" && {},
    },
  ],
  result: (m) => {
    const refused = Object.values(m.totals).reduce((all, table) => all + table.refused, 0);
    return `Throughput was ${plural(m.before, "request")} per second before the storm and ${count(m.during)} during it. ${refused > 0 ? `The nodes rejected ${plural(refused, "request")}.` : "This machine kept up, so no request was rejected."}`;
  },
};

const losses = {
  title: "Lose and recover writes",
  promise: "The visits table replicates asynchronously. That is fast, but a failover can lose the latest writes.",
  node: leaderOf("visits"),
  losses: "visits",
  steps: [
    cutOff("It leads partitions of visits and keeps acknowledging writes."),
    {
      name: () => "Wait for another leader.",
      text: "Two nodes now accept writes, but only the new leader’s will survive.",
      waits: "Waiting for another leader",
      isDone: ({ state }, m) => state.nodes.some(({ node }) => node !== m.node && answers(state, "visits", node)) && hasSeen(state, 5) && {},
    },
    heal("It follows the new leader and records its unreplicated writes."),
    {
      name: () => "List the lost writes.",
      text: "",
      waits: "Waiting for the list",
      // By chance nothing is lost, if nobody came while the node was alone.
      isDone: ({ state, lost }) =>
        lost && (lost.writes.length > 0 || (hasSeen(state, 5) && !lost.mayBeLost?.some((range) => !range.gone))) && { lost: lost.writes.length },
    },
  ],
  exhibit: {
    head: ["lost visit", "page", "time"],
    rows: ({ lost }) => [0, 1].map((i) => lost?.writes[i]).map((write) => (write ? [write.key, valueText(write), clock(write.at)] : ["", "", ""])),
  },
  result: (m) => m.lost === 0 ? "No visit was lost, because the node acknowledged none while isolated. Repeat the experiment and wait longer." : html`${m.lost >= 100 ? "100 or more visits" : plural(m.lost, "visit")} ${m.lost === 1 ? "was" : "were"} acknowledged and then lost. You can <a href="#/conflicts/visits">list and restore the lost writes</a>.`,
};

export const EXPERIMENTS = [apart, distance, leader, devices, past, storm, losses];
