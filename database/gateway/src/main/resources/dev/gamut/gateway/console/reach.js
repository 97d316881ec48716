// Where the nodes of a cluster are, which of them answer, and what can be written from where.

const AWAY = new Set(["silent", "unreached", "stopped", "paused", "cut"]);

export const answers = (node) => !AWAY.has(node.state);

/** The command that ends a cut which was made on purpose; only then is it known why a site is silent. */
export const healOf = ({ health }) => (health.remedies ?? []).find((remedy) => remedy.command?.startsWith("gamut local heal "))?.command;

/** The `--data DIR` option that the node puts into its remedies, if commands need it. */
export const dataOptionOf = (health) => (health.remedies ?? []).map(({ command }) => / --(?:data|server) .*$/.exec(command ?? "")?.[0]).find(Boolean) ?? "";

/** The sites in the order of their nodes; nodes without one are together. */
export function sitesOf(cluster) {
  const { nodes, tables } = cluster;
  const cut = healOf(cluster)?.split(" ").slice(2, 4) ?? [];
  const names = [...new Set(nodes.map((node) => node.site ?? ""))];
  return names.map((name) => {
    const own = nodes
      .filter((node) => (node.site ?? "") === name)
      .map((node) => ({ ...node, leads: tables.reduce((sum, table) => sum + (table.byNode?.[node.node]?.leads ?? 0), 0) }));
    const isAway = !own.some(answers);
    return {
      name: name || "no site",
      nodes: own,
      isAway,
      isCut: isAway && cut.includes(name),
      leads: own.reduce((sum, node) => sum + node.leads, 0),
    };
  });
}

/** How many replicas of a partition a write waits for, the leader among them. */
function wanted(table, replicas) {
  const majority = Math.floor(replicas / 2) + 1;
  if (table.strategy === "leaderless" && !table.conditionalOnly) return table.writeQuorum;
  if (table.strategy !== "single-leader" || table.whenTooFew === "go-on") return majority;
  return Math.max(majority, { sync: replicas, "semi-sync": 1 + (table.syncReplicas ?? 0) }[table.acknowledge] ?? 0);
}

/**
 * How many partitions of a table can be written from a site. Of one that does not answer it is what
 * its nodes could do alone, if they run.
 */
export function writable(table, site, nodes) {
  const running = site.isAway ? site.nodes.filter((node) => !["stopped", "paused"].includes(node.state)) : nodes.filter(answers);
  const reached = new Set(running.map((node) => node.node));
  const own = new Set(site.nodes.map((node) => node.node));
  return table.partitionList.filter(({ replicas }) => {
    const there = replicas.filter((replica) => reached.has(replica.node) && (site.isAway || replica.role));
    if (table.strategy === "multi-leader") return there.filter((replica) => own.has(replica.node)).length >= table.writeQuorum;
    if (table.sloppy) return reached.size >= table.writeQuorum;
    return there.length >= wanted(table, replicas.length);
  }).length;
}

/** What a site lacks of the others over all tables, the most first. */
export function lacking(tables, site) {
  const all = new Map();
  for (const lag of tables.flatMap((table) => table.sites ?? [])) {
    if (lag.site !== site || !lag.writes) continue;
    const sum = all.get(lag.behind) ?? { of: lag.behind, writes: 0, millis: 0 };
    all.set(lag.behind, { of: lag.behind, writes: sum.writes + lag.writes, millis: Math.max(sum.millis, lag.millis) });
  }
  return [...all.values()].sort((one, other) => other.writes - one.writes);
}
