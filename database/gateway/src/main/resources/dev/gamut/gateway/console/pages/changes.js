import { html, useEffect, useRef, useState } from "../vendor/preact.js";
import { Beside, Preview } from "../beside.js";
import { keyOf, keyText, linkTo } from "../items.js";
import { parse } from "../json.js";
import { State, TableNotFound, Verdict, usePart } from "../parts.js";
import { useStream } from "../stream.js";
import { clock, count, length, plural, quoted, sentence } from "../text.js";
import { Consumers } from "./consumers.js";

const SHOWN_MAX = 200;
const FLUSH_MILLIS = 250;

/** Who is behind by more has changes to catch up with. */
const BEHIND_MILLIS = 15_000;

const keepsChanges = (table) => table.changesMillis > 0 || (table.changes && table.changes !== "never");

export function Changes({ cluster, route }) {
  const name = route.path[1];
  if (!name) return html`<${Choice} cluster=${cluster} />`;
  const table = cluster.tables.find((each) => each.name === name);
  if (!table) return html`<${TableNotFound} name=${name} />`;
  return keepsChanges(table) ? html`<${Live} key=${name} name=${name} cluster=${cluster} />` : html`<${Off} table=${table} />`;
}

function Choice({ cluster }) {
  const { tables } = cluster;
  const kept = tables.filter(keepsChanges);
  const [on, more] = usePart(kept, 100, "table");
  const first = tables.find((table) => !kept.includes(table) && !table.name.startsWith("gamut."));
  return html`<div class="board"><${Verdict} first=${kept.length === 0 ? "No table has a change feed." : `${plural(kept.length, "table")} ${kept.length === 1 ? "has" : "have"} a change feed.`}
      lead="Applications read a change feed (change data capture) to send email, update a cache or drive a workflow. Select a table to watch its changes live."
      steps=${first ? [{ title: "Enable a change feed", text: "New changes are retained for the period that you specify. Each write also stores the previous value.", command: turnOn(first) }]
        : kept.length === 0 ? [{ title: "Create a table with a change feed", command: "gamut table create orders --changes 7d" }] : []} /></div>
    <div class="sheet"><section><h2>Change feeds</h2>
      ${on.length === 0 ? html`<p>No change feeds yet.</p>` : html`<ul class="names">${on.map((table) => html`<li key=${table.name}><a href=${"#/changes/" + encodeURIComponent(table.name)}>${table.name}</a></li>`)}</ul>`}${more}</section>
      <${Consumers} cluster=${cluster} /></div>`;
}

const turnOn = (table) => `gamut table alter ${quoted(table.name)} --changes 1d`;

const Off = ({ table }) => html`<div class="board"><${Verdict} first=${`${table.name} has no change feed.`}
  lead="A change feed is enabled per table, with a retention period. It does not include earlier writes."
  steps=${[{ title: "Enable it with one day of retention", text: "Each write then also stores the previous value, which reduces write throughput.", command: turnOn(table) }]} /></div>`;

/** Holds back what comes while somebody reads, so that no row moves away. */
function useFeed(list) {
  const waiting = useRef([]);
  const isHovered = useRef(false);
  const [state, setState] = useState({ rows: [], held: 0, heldRows: [] });
  const isRead = () => {
    const element = list.current;
    return isHovered.current || (element && (element.contains(document.activeElement) || element.querySelector("details[open]") || element.getBoundingClientRect().top < 0));
  };
  useEffect(() => {
    const flush = () => {
      const found = waiting.current.splice(0);
      const hold = isRead();
      setState((before) => {
        if (found.length === 0 && (hold || before.held === 0)) return before;
        const come = [...found.slice(-SHOWN_MAX).reverse().map(rowOf), ...before.heldRows].slice(0, SHOWN_MAX);
        return hold ? { ...before, held: before.held + found.length, heldRows: come } : merged(before, come);
      });
    };
    const timer = setInterval(flush, FLUSH_MILLIS);
    return () => clearInterval(timer);
  }, []);
  return {
    ...state,
    add: (data) => waiting.current.push(data),
    show: () => setState((before) => merged(before, before.heldRows)),
    hover: (is) => (isHovered.current = is),
  };
}

const merged = (before, come) => ({ rows: [...come, ...before.rows].slice(0, SHOWN_MAX), held: 0, heldRows: [] });

const rowOf = (data) => {
  const change = parse(data);
  return { ...change, kind: !change.after ? "deleted" : change.beforeOmitted ? "written" : change.before ? "updated" : "created" };
};

function Live({ name, cluster }) {
  const [isWanted, setWanted] = useState(true);
  const [behind, setBehind] = useState(0);
  const list = useRef(null);
  const feed = useFeed(list);
  const latest = useRef(0);
  const stream = useStream(`/v1/tables/${encodeURIComponent(name)}/changes?allowOmittedBefore=true`, isWanted, (event) => {
    if (event.event !== "change") {
      if (event.id) latest.current = 0;
      return;
    }
    latest.current = Date.parse(/"time":"([^"]+)"/.exec(event.data)?.[1]);
    feed.add(event.data);
  });
  useEffect(() => {
    const timer = setInterval(() => setBehind(latest.current ? Date.now() - latest.current : 0), 1000);
    return () => clearInterval(timer);
  }, []);
  const isBehind = stream.isOpen && behind > BEHIND_MILLIS;
  const show = () => {
    feed.show();
    list.current.closest("section").scrollIntoView();
  };
  return html`<div class="board"><${Verdict} first=${`Change feed of ${name}`}
      lead="Changes appear live, newest first, and are ordered per key. Select a change to see its full values."
      steps=${[{ title: "Read all retained changes", text: "Prints one line per change, starting with the oldest.", command: `gamut watch ${quoted(name)} --from start --output json` }]} /></div>
    <div class="sheet"><${Consumers} cluster=${cluster} table=${name} /><section class="feed"><h2 class="vh">Changes</h2>
      <div class="bar"><button type="button" class="main" onClick=${() => setWanted(!isWanted)}>${isWanted ? "Pause" : "Resume"}</button>
        <button type="button" disabled=${feed.held === 0} onClick=${show}>${count(feed.held)} new</button>
        <p aria-live="polite"><${Status} ...${{ stream, isWanted }} />${isBehind && html` <span class="wait">${length(behind)} behind</span>`}</p>
        ${isBehind && html`<button type="button" onClick=${stream.skip}>Skip to now</button>`}</div>
      ${feed.rows.length === 0 && html`<p class="soft">No changes since you opened this page.</p>`}
      ${feed.rows.length > 0 && html`<p class="head w" aria-hidden="true"><span>time</span><span>key</span><span>change</span><span>before</span><span>after</span></p>`}
      <ol ref=${list} onPointerEnter=${() => feed.hover(true)} onPointerLeave=${() => feed.hover(false)}>
        ${feed.rows.map((change) => html`<${Row} key=${change.position} ...${{ name, change }} />`)}</ol>
      ${feed.rows.length === SHOWN_MAX && html`<p class="more soft">Only the last ${SHOWN_MAX} are shown.</p>`}</section></div>`;
}

function Status({ stream, isWanted }) {
  if (!isWanted) return html`<${State} kind="pause">paused</${State}>`;
  if (stream.error?.status === 410) return html`<${State} kind="wait">Some changes were skipped because their retention period has ended.</${State}>`;
  if (stream.error) return html`<${State} kind="stop">${sentence(stream.error.message)}</${State}>`;
  return stream.isOpen ? html`<${State}>live</${State}>` : html`<${State} kind="wait">connecting</${State}>`;
}

function Row({ name, change }) {
  const [isOpen, setOpen] = useState(false);
  const key = keyOf(change);
  return html`<li><details onToggle=${(event) => setOpen(event.target.open)}>
    <summary><time>${clock(change.time)}</time><b class="cut-off"><code dir="auto">${keyText(key)}</code></b><span>${change.kind}</span>
      <span class="w"><${Preview} item=${change.before} none=${change.beforeOmitted ? "not stored" : "none"} /></span><span><${Preview} item=${change.after} none="none" /></span></summary>
    ${isOpen && html`<${Both} ...${{ name, change }} />`}</details></li>`;
}

const Both = ({ name, change }) => html`<${Beside} sides=${[
    { title: "Before", item: change.before, none: change.beforeOmitted ? "The feed did not store the old value." : "The item did not exist." },
    { title: "After", item: change.after, none: "The item was deleted." }]}>
  <a href=${linkTo(name, keyOf(change))}>Current value</a><span class="soft">version ${change.version}${change.expires ? `, expires ${new Date(change.expires).toLocaleString("en-GB")}` : ""}</span></${Beside}>`;
