import { html, useMemo } from "../vendor/preact.js";
import { usePoll } from "../api.js";
import { State, Verdict, usePart } from "../parts.js";
import { answers, lacking, sitesOf, writable } from "../reach.js";
import { shortState } from "../score.js";
import { count, length, list, plural, quoted, since } from "../text.js";
import { stepsOf } from "./overview.js";

const PARTITIONS_MILLIS = 10_000;

/** Behind by less is usual while sites are written. */
const REMARKABLE_MILLIS = 10_000;

const isLocal = (cluster) => cluster.nodes.every((node) => /^(127\.|localhost:|\[::1\])/.test(node.address));

export function Sites({ cluster }) {
  const sites = sitesOf(cluster);
  if (sites.length < 2) return html`<div class="board"><${OneSite} name=${cluster.nodes[0]?.site} /></div>`;
  const lags = sites.flatMap((site) => lacking(cluster.tables, site.name).map((lag) => ({ site: site.name, ...lag })));
  return html`<div class="board"><${Verdict} ...${verdictOf(cluster, sites, lags)} />
      ${sites.length === 2 ? html`<${Pair} ...${{ sites, lags, cluster }} />` : html`<${Many} ...${{ sites, lags }} />`}</div>
    <div class="sheet"><${Tables} ...${{ cluster, sites }} /></div>`;
}

const OneSite = ({ name }) => html`<${Verdict} first=${name ? `All nodes are in ${name}.` : "No sites are configured."}
  lead=${html`A site is a group of nodes in one zone, data center or region. <b>Multi-leader tables have replicas in every site</b>, and each site can read and write them during a network partition.`}
  steps=${[
    { title: "Try it on this machine", text: "Starts six nodes in two sites, with simulated transatlantic latency.", command: "gamut local up --data sites --port 7500 --sites eu,us --site-latency eu-us=80ms" },
    { title: "Configure sites for this cluster", text: html`Set each node’s site with <code>--site</code> or in its node.json, then perform a rolling restart.` },
  ]} />`;

function verdictOf(cluster, sites, lags) {
  const away = sites.filter((site) => site.isAway);
  const all = sites.length === 2 ? "Both sites are reachable." : `All ${sites.length} sites are reachable.`;
  if (away.length > 0 && away.every((site) => site.isCut)) return cutVerdict(cluster, sites, away);
  if (away.length > 0) return awayVerdict(cluster, sites.filter((site) => !site.isAway), away);
  const silent = cluster.nodes.filter((node) => !answers(node));
  if (silent.length > 0) {
    return {
      first: all,
      second: silent.length > 3 ? `${silent.length} nodes are unreachable.` : `${list(silent.map((node) => `${node.node} in ${node.site}`))} ${silent.length === 1 ? "is" : "are"} unreachable.`,
      lead: "Every site still has reachable nodes.",
      steps: stepsOf(cluster),
    };
  }
  const worst = lags.reduce((most, lag) => (lag.millis > (most?.millis ?? REMARKABLE_MILLIS) ? lag : most), null);
  if (worst) {
    return {
      first: all,
      second: `${worst.site} is ${length(worst.millis)} behind.`,
      kind: "wait",
      lead: html`It has not yet received ${plural(worst.writes, "write")} from ${worst.of}. <b>Replication catches up automatically.</b>`,
    };
  }
  return { first: all, lead: calm(cluster.tables, lags), steps: calmSteps(cluster, sites) };
}

function calm(tables, lags) {
  if (!tables.some((table) => table.sites?.length > 0)) return "There are no multi-leader tables. Such tables have replicas in every site and stay writable during a network partition.";
  const longest = Math.max(0, ...lags.map((lag) => lag.millis));
  return longest === 0 ? "All writes are replicated to all sites." : html`Writes are replicating between the sites. <b>The maximum replication lag is ${(longest / 1000).toFixed(1)} s.</b>`;
}

const calmSteps = (cluster, sites) => isLocal(cluster)
  ? [{ title: "Simulate a network partition", text: "Blocks all traffic between two sites until you run gamut local heal.", command: `gamut local cut ${quoted(sites[0].name)} ${quoted(sites[1].name)}` }]
  : [];

const lastSince = (nodes) => nodes.map((node) => node.since).filter(Boolean).sort().at(-1);

function cutVerdict(cluster, sites, away) {
  const own = cluster.nodes.find((node) => node.node === cluster.node)?.site ?? sites.find((site) => !site.isAway)?.name;
  const from = lastSince(away.flatMap((site) => site.nodes));
  return {
    first: "Network partition between",
    second: `${list([own, ...away.map((site) => site.name)])}.`,
    kind: "cut",
    lead: html`${from && `It started ${since(from)} ago. `}<b>Each site serves the requests that do not need the other side.</b>`,
    steps: stepsOf(cluster),
  };
}

function awayVerdict(cluster, present, away) {
  const names = (some) => (some.length > 2 ? `${some.length} sites` : list(some.map((site) => site.name)));
  const nodes = away.flatMap((site) => site.nodes);
  const from = lastSince(nodes);
  const is = away.length === 1 ? "is" : "are";
  const first = `${names(present)} ${present.length === 1 ? "is" : "are"} reachable.`;
  if (nodes.every((node) => node.state === "stopped")) {
    return { first, second: `${names(away)} ${is} stopped.`, lead: html`${from && `Down for ${since(from)}. `}The remaining nodes serve every request for which they have a quorum.`, steps: stepsOf(cluster) };
  }
  const address = nodes.find((node) => node.httpAddress);
  const steps = stepsOf(cluster);
  return {
    first,
    second: `${names(away)} ${is} unreachable.`,
    lead: html`${from && `Unreachable for ${since(from)}. `}<b>${cluster.node} gets no response from ${plural(nodes.length, "node")} there.</b> It cannot distinguish stopped nodes from a network failure.`,
    steps: [
      { title: "Check from the other site", text: address
        ? html`If <a href=${`${location.protocol}//${address.httpAddress}/console/#/sites`}>the console of ${address.node}</a> opens, the nodes are running and the network has failed.`
        : "If its nodes respond locally, the network has failed." },
      ...(steps.length > 0 ? steps : [{ title: "Restore the network or start the nodes", text: "Pending writes then replicate automatically. No manual repair is needed." }]),
    ],
  };
}

const about = (site) => {
  const there = site.nodes.filter(answers).length;
  const reachable = `${there} of ${plural(site.nodes.length, "node")} reachable.`;
  return site.isAway ? reachable : `${reachable} Leads ${plural(site.leads, "partition")}.`;
};

/** A node as a line that reaches to the other site, if it answers. */
const Wire = ({ node, isRight, isCut }) => html`<li class=${`wire${isRight ? " r" : ""}${answers(node) ? "" : isCut ? " off cut-line" : " off"}`}><b>${node.node}</b>
  ${answers(node) ? html`<span class="soft">leads ${count(node.leads)}</span>` : html`<${Away} isCut=${isCut} word=${shortState(node)} />`}</li>`;

const Away = ({ isCut, word = "unreachable" }) => html`<${State} kind=${isCut ? "cut" : "stop"}>${isCut ? "partitioned" : word}</${State}>`;

const Island = ({ site, isRight }) => html`<div class=${isRight ? "isle r" : "isle"} style=${`--letters:${site.name.length}`}><h2>${site.name}</h2><p>${about(site)}</p></div>`;

/** Two sites, with the sea between them. */
function Pair({ sites, lags, cluster }) {
  const [left, right] = sites;
  const isApart = left.isAway || right.isAway;
  const isCut = left.isCut || right.isCut;
  const longest = Math.max(0, ...lags.map((lag) => lag.millis));
  return html`<div class="sea"><${Island} site=${left} />
      <div class="gap">${isApart ? html`<${Away} isCut=${isCut} />` : longest > REMARKABLE_MILLIS ? html`<${State} kind="wait">${length(longest)} behind</${State}>` : html`<${State}>connected</${State}>`}</div>
      <${Island} site=${right} isRight />
      <ul class="wires">${left.nodes.map((node) => html`<${Wire} key=${node.node} node=${node} isCut=${left.isCut} />`)}</ul>
      <div class=${isCut ? "void apart cut-line" : isApart ? "void apart" : "void"} aria-hidden="true"></div>
      <ul class="wires">${right.nodes.map((node) => html`<${Wire} key=${node.node} node=${node} isCut=${right.isCut} isRight />`)}</ul></div>
    <${Flows} ...${{ left, right, isApart, tables: cluster.tables }} />`;
}

/** In an order that stays while the figures change, so that no row moves away. */
function useSteadyOrder(tables) {
  const names = tables.map((table) => table.name).join("\n");
  const order = useMemo(() => {
    const sums = new Map(tables.map((table) => [table.name, table.sites.reduce((sum, lag) => sum + lag.writes, 0)]));
    return new Map([...sums.keys()].sort((one, other) => sums.get(other) - sums.get(one)).map((name, i) => [name, i]));
  }, [names]);
  return [...tables].sort((one, other) => order.get(one.name) - order.get(other.name));
}

function Flows({ left, right, isApart, tables }) {
  const own = useSteadyOrder(tables.filter((table) => table.sites?.length > 0));
  const [shown, more] = usePart(own, 20, "table");
  const lag = (table, site) => table.sites.find((each) => each.site === site.name) ?? { writes: 0, millis: 0 };
  const most = Math.max(200, ...own.flatMap((table) => table.sites.map((each) => each.writes)));
  if (own.length === 0) return null;
  const Queue = ({ to, table, isRight }) => {
    const { writes, millis } = lag(table, to);
    return html`<div class=${`q${isRight ? " r" : ""}${writes ? "" : " none"}`}>
      <span>${writes ? html`${count(writes)} for ${to.name}${millis >= 1000 && html`<small>${length(millis)}</small>`}` : `${to.name} is up to date`}</span><i style=${`--v:${((62 * writes) / most).toFixed(1)}%`}></i></div>`;
  };
  return html`<section class="flows"><h2>${isApart ? "Writes awaiting replication" : "Writes in flight"}</h2>
    <ul>${shown.map((table) => html`<li class="flow" key=${table.name}><${Queue} to=${right} table=${table} />
      <b><a class="cut-off" title=${table.name} href=${"#/tables/" + encodeURIComponent(table.name)}>${table.name}</a><small>${table.strategy}</small></b><${Queue} to=${left} table=${table} isRight /></li>`)}</ul>${more}</section>`;
}

/** Three sites or more: one below the other, each with what it lacks of the others. */
function Many({ sites, lags }) {
  const sums = sites.map((site) => lags.filter((lag) => lag.site === site.name));
  const total = (own) => own.reduce((sum, lag) => sum + lag.writes, 0);
  const most = Math.max(200, ...sums.map(total));
  return html`<ul class="places">${sites.map((site, i) => html`<li key=${site.name}>
    <div><h2>${site.name}</h2><p class="soft">${about(site)}</p></div>
    <ul class="wires">${site.nodes.map((node) => html`<${Wire} key=${node.node} node=${node} isCut=${site.isCut} />`)}</ul>
    <div class="q r"><i style=${`--v:${((40 * total(sums[i])) / most).toFixed(1)}%`}></i><span class=${sums[i].length ? "" : "soft"}>${lacks(site, sums[i], total(sums[i]))}</span></div></li>`)}</ul>`;
}

function lacks(site, own, writes) {
  if (writes === 0) return site.isAway ? "Replication lag unknown" : "Up to date";
  const of = own.length > 3 ? `${own.length} sites` : list(own.map((lag) => lag.of));
  const longest = Math.max(...own.map((lag) => lag.millis));
  return html`${plural(writes, "write")} behind<small>from ${of}${longest >= 1000 ? `, lag ${length(longest)}` : ""}</small>`;
}

const mayRun = (site) => site.isAway && !site.isCut && site.nodes.some((node) => node.state !== "stopped");

/** What can be written from where while nodes are away; otherwise who leads where. */
function Tables({ cluster, sites }) {
  const isShort = cluster.nodes.some((node) => !answers(node));
  const isKnown = cluster.tables.every((table) => table.partitionList);
  const { data } = usePoll(isShort && !isKnown ? "/v1/cluster?partitions=all" : null, PARTITIONS_MILLIS);
  const [tables, more] = usePart((isShort && !isKnown && data ? data : cluster).tables, 100, "table");
  if (tables.length === 0) return html`<p class="soft">No tables yet.</p>`;
  const Cell = isShort ? Written : Leads;
  return html`<section><h2>${isShort ? "Write availability by site" : "Partition leaders by site"}</h2>
    <p>${isShort
      ? `Most tables need a majority of a partition’s replicas. Multi-leader tables need a quorum within the site.`
      : "The leader of a partition orders its writes, regardless of where they originate. Tables without leaders accept writes in every site."}</p>
    <div class="scroll"><table class=${sites.length > 4 ? "" : "fixed"}><thead><tr><th>table</th><th class="w">strategy</th>${sites.map((site) => html`<th key=${site.name}>${isShort ? "from" : "in"} ${site.name}${isShort && mayRun(site) && ", if running"}</th>`)}</tr></thead>
    <tbody>${tables.map((table) => html`<tr key=${table.name}><th scope="row"><a href=${"#/tables/" + encodeURIComponent(table.name)}>${table.name}</a></th><td class="w soft nb">${table.strategy}</td>
      ${sites.map((site) => html`<td key=${site.name}><${Cell} ...${{ table, site, nodes: cluster.nodes }} /></td>`)}</tr>`)}</tbody></table></div>${more}</section>`;
}

function Leads({ table, site }) {
  if (["leaderless", "multi-leader"].includes(table.strategy)) return html`<span class="soft">no leader</span>`;
  const leads = site.nodes.reduce((sum, node) => sum + (table.byNode?.[node.node]?.leads ?? 0), 0);
  return leads === 0 ? html`<span class="soft">0 of ${count(table.partitions)}</span>` : `${count(leads)} of ${count(table.partitions)}`;
}

function Written({ table, site, nodes }) {
  if (!table.partitionList) return html`<span class="soft">…</span>`;
  const can = writable(table, site, nodes);
  if (can === table.partitions) return html`<${State}>writable</${State}>`;
  return can === 0 ? html`<${State} kind="stop">not writable</${State}>` : html`<${State} kind="wait">${count(can)} of ${count(table.partitions)}<span class="w"> partitions</span></${State}>`;
}
