// The last 60 seconds, in which all pictures of the lab stand, and what was done in them.

export const SECONDS = 60;

/** The time that is drawn: it ends with the newest second that has figures. */
export function rangeOf(state) {
  const newest = Math.max(0, ...state.tables.map((table) => table.seconds.at(-1)?.at ?? 0));
  const to = newest > 0 ? (newest + 1) * 1000 : state.timeMillis;
  return { from: to - SECONDS * 1000, to };
}

/** Where a time stands in the range, in percent. */
export const placeOf = (range, millis) =>
  Math.min(100, Math.max(0, (100 * (millis - range.from)) / (range.to - range.from)));

export const actionsIn = (state, range) =>
  (state.actions ?? []).filter((action) => action.atMillis >= range.from).sort((one, other) => one.atMillis - other.atMillis);

/** The state of a node's process after an action, and before it, if that is not `serving`. */
const AFTER = { kill: "stopped", wipe: "serving", start: "serving", pause: "paused", resume: "serving" };
const BEFORE = { start: "stopped", resume: "paused" };

/** What a node was in the range: `[{from, to, is}]` in percent, the oldest first. */
export function spansOf(node, actions, range) {
  const own = actions.filter((action) => action.node === node.node);
  const runs = own.filter((action) => action.kind in AFTER);
  const cuts = own.filter((action) => ["cut", "heal"].includes(action.kind));
  const turns = [
    { at: range.from, state: runs.length ? (BEFORE[runs[0].kind] ?? "serving") : node.state, isCut: cuts.length ? cuts[0].kind === "heal" : node.isCut },
    ...runs.map((action) => ({ at: action.atMillis, state: AFTER[action.kind] })),
    ...cuts.map((action) => ({ at: action.atMillis, isCut: action.kind === "cut" })),
    ...latest(node, runs.at(-1)),
  ].sort((one, other) => one.at - other.at);

  const spans = [];
  let now = {};
  for (const { at, ...turn } of turns) {
    now = { ...now, ...turn };
    const is = now.state === "serving" && now.isCut ? "cut" : now.state;
    if (spans.at(-1)?.is !== is) spans.push({ from: placeOf(range, at), is });
  }
  return spans.map((span, i) => ({ ...span, to: spans[i + 1]?.from ?? 100 }));
}

/** The present state, which the last action need not have led to at once, or at all. */
function latest(node, last) {
  if (!last) return [];
  const since = Math.max(last.atMillis, node.sinceMillis ?? 0);
  const isStart = AFTER[last.kind] === "serving" && since > last.atMillis + 500;
  return [...(isStart ? [{ at: last.atMillis + 1, state: "starting" }] : []), { at: since + 2, state: node.state }];
}
