// What the shop's figures say. One second alone says little, as some tables see few requests: so
// what is said in words looks at the last seconds since something was done.
import { useRef } from "../vendor/preact.js";
import { count } from "../text.js";

const SECONDS_MAX = 5;
const OUTCOMES = ["answered", "refused", "unknown"];

const sum = (seconds) => Object.fromEntries(OUTCOMES.map((outcome) => [outcome, seconds.reduce((all, second) => all + (second[outcome] ?? 0), 0)]));
const median = (values) => [...values].sort((one, other) => one - other)[Math.floor(values.length / 2)] ?? 0;

/** Adds to each table what its sites saw lately: `{n3: {answered, refused, unknown}}`. */
export function useLately(state) {
  const seen = useRef(new Map());
  if (!state) return null;
  const since = (state.actions?.at(-1)?.atMillis ?? 0) / 1000;
  const tables = state.tables.map((table) => {
    const newest = table.seconds.at(-1)?.at ?? 0;
    const before = (seen.current.get(table.name) ?? []).filter(({ at }) => at >= since && at !== newest);
    const seconds = [...before, ...(newest >= since ? [{ at: newest, bySite: table.bySite ?? {} }] : [])].slice(-SECONDS_MAX);
    seen.current.set(table.name, seconds);
    const sites = Object.keys(table.bySite ?? {});
    return {
      ...table,
      sitesLately: Object.fromEntries(sites.map((site) => [site, sum(seconds.map((second) => second.bySite[site] ?? {}))])),
      lately: table.seconds.filter((second) => second.at >= since).slice(-SECONDS_MAX),
    };
  });
  return { ...state, tables };
}

export const tableOf = (state, name) => state.tables.find((table) => table.name === name);
const atSite = (state, table, site) => tableOf(state, table)?.sitesLately[site] ?? {};

export const refuses = (state, table, site) => atSite(state, table, site).refused > 0 && atSite(state, table, site).answered === 0;
export const answers = (state, table, site) => atSite(state, table, site).answered > 0;

/** What a table answered and refused since something was done, in the last seconds at most. */
export const lately = (state, table) => sum(tableOf(state, table)?.lately ?? []);

/** The usual value of a figure in the last seconds that had answers, or in those before a time. */
export function usual(state, name, figure, before) {
  const table = tableOf(state, name);
  const seconds = before ? table?.seconds.filter((second) => (second.at + 1) * 1000 <= before).slice(-20) : table?.lately;
  return median((seconds ?? []).filter((second) => second.answered > 0).map((second) => second[figure] ?? 0));
}

/** The usual sum of all tables. */
export const usualSum = (state, figure, before) => state.tables.reduce((all, table) => all + usual(state, table.name, figure, before), 0);

/** Whether so many whole seconds have passed since something was done. */
export const hasSeen = (state, seconds) => (state.tables[0]?.lately.length ?? 0) >= seconds;

/** A short time: `0.3 s`, `12 s`. */
export const seconds = (time) => (time < 9950 ? `${(time / 1000).toFixed(1)} s` : `${count(time / 1000)} s`);
