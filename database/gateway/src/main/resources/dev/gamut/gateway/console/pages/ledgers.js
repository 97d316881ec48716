// What tables lose: to concurrent writes, and in failovers.
import { html, useEffect, useState } from "../vendor/preact.js";
import { send } from "../api.js";
import { Beside, Preview } from "../beside.js";
import { keyOf, keyText, linkTo } from "../items.js";
import { parse } from "../json.js";
import { Asking, Failure, State, TableNotFound, Verdict, usePart, useRequest } from "../parts.js";
import { dataOptionOf } from "../reach.js";
import { clock, list, plural, quoted, sentence, when } from "../text.js";
import { Siblings } from "./siblings.js";

/** What a table can lose, and how; nothing for those that lose nothing. */
function lossOf(table) {
  if (table.strategy === "single-leader") {
    return table.acknowledge === "async" ? { kind: "losses", what: "unreplicated writes in a failover; listed for 30 days" } : null;
  }
  return {
    "last-writer-wins": { kind: "conflicts", what: "the earlier of two concurrent writes; retained for one day" },
    "add-wins": { kind: "conflicts", what: "the earlier of two concurrent writes to an element; retained for one day" },
    siblings: { kind: "siblings", what: "nothing: concurrent writes are kept as siblings until they are merged" },
  }[table.conflict];
}

const KEPT = {
  consensus: "Writes are totally ordered, and are acknowledged once a majority of replicas has stored them.",
  local: "Writes are totally ordered. The table is not replicated, so back it up regularly.",
  counter: "Items are counters, and concurrent increments are all counted.",
};

const linkOf = (table) => "#/conflicts/" + encodeURIComponent(table.name);

export function Ledgers({ cluster, route }) {
  const name = route.path[1];
  const table = cluster.tables.find((each) => each.name === name);
  if (!name) return html`<${Choice} tables=${cluster.tables} />`;
  if (!table) return html`<${TableNotFound} name=${name} />`;
  const kind = table.strategy === "single-leader" ? "losses" : lossOf(table)?.kind;
  if (kind === "siblings") {
    return html`<div class="board"><${Verdict} first=${`${name} does not discard writes.`} lead="Concurrent writes are kept as siblings until you or an application merges them." /></div>
      <div class="sheet"><${Siblings} key=${name} table=${table} /></div>`;
  }
  return kind
    ? html`<${Ledger} key=${name + kind} ...${{ table, kind, health: cluster.health, only: route.query.get("key") }} />`
    : html`<div class="board"><${Verdict} first=${`${name} does not discard writes.`} lead=${KEPT[table.conflict ?? table.strategy]} /></div>`;
}

function Choice({ tables }) {
  const own = tables.filter(lossOf).sort((one, other) => (lossOf(one).kind === "siblings") - (lossOf(other).kind === "siblings"));
  const losing = own.filter((table) => lossOf(table).kind !== "siblings").length;
  const [shown, more] = usePart(own, 100, "table");
  return html`<div class="board"><${Verdict} first=${losing === 0 ? "No table can lose writes." : `${plural(losing, "table")} can lose writes.`}
      lead=${losing === 0 ? "No table that you can read uses last-writer-wins conflict resolution or asynchronous replication." : "These tables accept that risk for lower latency, or to stay writable during a network partition. Lost writes are recorded, and you can restore them."} /></div>
    <div class="sheet">${own.length > 0 && html`<section><h2>Possible write loss</h2><p>Select a table to see its lost writes.</p>
      <table class="fixed"><thead><tr><th>table</th><th class="w">strategy</th><th style="width:55%">can lose</th></tr></thead>
      <tbody>${shown.map((table) => html`<tr key=${table.name}><th scope="row"><a href=${linkOf(table)}>${table.name}</a></th><td class="w soft">${table.strategy}${table.conflict && `, ${table.conflict}`}${table.acknowledge && `, ${table.acknowledge}`}</td><td>${lossOf(table).what}</td></tr>`)}</tbody></table>${more}</section>`}</div>`;
}

/** Asks once: rows that somebody reads do not move. */
function useAnswer(path) {
  const [state, setState] = useState({});
  const [asked, setAsked] = useState(0);
  useEffect(() => {
    const ended = new AbortController();
    send(path, { signal: ended.signal })
      .then(async (response) => setState({ data: parse(await response.text()), at: new Date() }))
      .catch((error) => ended.signal.aborted || setState((before) => ({ ...before, error })));
    return () => ended.abort();
  }, [path, asked]);
  return { ...state, again: () => setAsked(asked + 1) };
}

function Ledger({ table, kind, health, only }) {
  const path = `/v1/tables/${encodeURIComponent(table.name)}/${kind}`;
  const { data, error, at, again } = useAnswer(`${path}?limit=100${only === null ? "" : `&key=${encodeURIComponent(only)}`}`);
  const [typed, setTyped] = useState(only ?? "");
  if (!data) return html`<${Asking} error=${error} />`;
  const lost = data.values ?? data.writes;
  const find = (event) => {
    event.preventDefault();
    location.hash = linkOf(table) + (typed ? `?key=${encodeURIComponent(typed)}` : "");
  };
  return html`<div class="board"><${Verdict} ...${kind === "losses" ? lossVerdict(table, data, health) : conflictVerdict(table, data)} /></div>
    <div class="sheet"><section class="feed ledger"><h2>${kind === "losses" ? "Lost writes" : "Overwritten values"}</h2>
      <p>${kind === "losses" ? "These writes were acknowledged, but lost in a failover before any client read them." : "Each value is shown next to the concurrent write that replaced it."} Select a row to see the full values.</p>
      <form class="field" role="search" onSubmit=${find}><label class="vh" for="only">Filter by key</label><input id="only" type="search" placeholder="Filter by key" spellcheck="false" autocapitalize="off" value=${typed} onInput=${(event) => setTyped(event.target.value)} />
        <button>Find</button><button type="button" onClick=${again}>Refresh</button><span class="soft">as of ${clock(at)}</span></form>
      <${Failure} error=${error} />
      ${data.missing?.length > 0 && html`<p><${State} kind="wait">${list(data.missing)} did not respond, so the list may be incomplete.</${State}></p>`}
      ${data.dropped?.length > 0 && html`<p><${State} kind="wait">${list(data.dropped)} reached the size limit of this log and dropped the oldest entries.</${State}></p>`}
      ${lost.length === 0
        ? html`<p class="soft">No entries${only === null ? "" : " for this key"}.</p>`
        : html`<p class="head w" aria-hidden="true"><span>${kind === "losses" ? "written" : "replaced"}</span><span>key</span><span>lost</span><span>${kind === "losses" ? "current state" : "replaced by"}</span></p>
          <ol>${lost.map((each) => html`<${Lost} key=${each.version + keyText(keyOf(each))} ...${{ table, kind, path, lost: each }} />`)}</ol>`}
      ${data.hasMore && html`<p class="more soft">To list older entries, run <code>gamut ${kind} ${quoted(table.name)} --limit 10000</code>.</p>`}</section></div>`;
}

const conflictVerdict = (table, { values, hasMore }) => ({
  first: values.length === 0 ? `${table.name} has no recorded conflicts.` : `${table.name} has ${hasMore ? "at least " : ""}${plural(values.length, "overwritten value")}.`,
  lead: "When writes are concurrent, the latest one wins. You can restore the overwritten values for one day.",
  steps: values.length === 0 ? [] : [{ title: "Keep all concurrent writes", text: "A table with siblings keeps concurrent writes until an application merges them.", command: `gamut table create ${quoted(`${table.name}-2`)} --strategy ${table.strategy} --conflict siblings` }],
});

function lossVerdict(table, { writes, mayBeLost = [] }, health) {
  const open = mayBeLost.filter((range) => !range.gone);
  const gone = mayBeLost.filter((range) => range.gone);
  const missing = writes.filter((write) => write.now === "missing").length;
  const said = (ranges) => html`Writes that ${list(ranges.map((range) => range.node))} acknowledged after ${when(ranges.map((range) => range.after).sort()[0])}`;
  return {
    first: missing > 0 ? `${table.name} is missing ${plural(missing, "write")}.` : writes.length > 0 ? `${table.name} has no unresolved lost writes.` : `${table.name} has no recorded lost writes.`,
    second: open.length > 0 && `${list(open.map((range) => range.node))} may hold ${writes.length > 0 ? "more " : ""}unreplicated writes.`,
    kind: "wait",
    lead: html`${open.length > 0 && html`<b>${said(open)} may be missing.</b> They are listed when ${open.length === 1 ? "the node rejoins" : "the nodes rejoin"}. `}
      ${gone.length > 0 && html`${said(gone)} were lost with the disk unless they had been replicated. `}
      ${mayBeLost.length === 0 && (table.acknowledge === "async" ? "The leader acknowledges a write before replicating it, so a failover can lose the write." : "Writes are acknowledged only after they are replicated.")}`,
    steps: open.length > 0
      ? [{ title: `Start ${list(open.map((range) => range.node))}`, text: "Then refresh this list.", command: health.remedies?.some(({ command }) => command?.startsWith("gamut local start ")) ? `gamut local start ${open.map((range) => range.node).join(" ")}${dataOptionOf(health)}` : undefined }]
      : table.acknowledge === "async" ? [{ title: "Prevent further losses", text: "Writes then wait until another replica has stored them.", command: `gamut table alter ${quoted(table.name)} --acknowledge semi-sync` }] : [],
  };
}

const SINCE = { same: "same as the lost write", "written-since": "overwritten", "deleted-since": "deleted", missing: "same as before the lost write", unknown: "unknown" };

function Lost({ table, kind, path, lost }) {
  const [isOpen, setOpen] = useState(false);
  const key = keyOf(lost);
  const value = lost.deleted ? null : lost;
  const later = kind === "losses" ? html`<span class="soft">${SINCE[lost.now] ?? ""}</span>` : html`<${Preview} item=${lost.winner} none="a value that was later overwritten" />`;
  return html`<li><details onToggle=${(event) => setOpen(event.target.open)}>
      <summary><time>${when(lost.at)}</time><b class="cut-off"><code dir="auto">${keyText(key)}</code></b><span data-is="lost"><${Preview} item=${value} none="deletion" /></span><span data-is=${kind === "losses" ? "now" : "winner"}>${later}</span></summary>
      ${isOpen && html`<${Beside} sides=${[
          { title: "Lost", item: value, none: "This write deleted the item." },
          kind === "losses" ? { title: "Current state", none: sentence(SINCE[lost.now] ?? "unknown") } : { title: "Replaced by", item: lost.winner, none: "The winning value was later overwritten." }]}>
        <a href=${linkTo(table.name, key)}>Current value</a><span class="soft">version ${lost.version}${lost.wonBy ? `, lost to ${lost.wonBy}` : ""}</span></${Beside}>`}</details>
    <${Restore} path=${path} lost=${lost} /></li>`;
}

/** Does the lost write again, over a later one only if somebody says so. */
function Restore({ path, lost }) {
  const { isSending, error, run } = useRequest();
  const [done, setDone] = useState(lost.restored ? "restored" : null);
  const restore = (overwrite) => () => run(async () => {
    const { version } = lost;
    const key = Object.fromEntries(["key", "keyBase64", "sort", "sortBase64"].filter((field) => field in lost).map((field) => [field, lost[field]]));
    await send(`${path}/restore`, { method: "POST", body: { ...key, version, overwrite } });
    setDone(`restored at ${clock(new Date())}`);
  });
  const isLater = error?.status === 412;
  // The second button stands elsewhere: a double click must not press it.
  return html`<div class="restore" aria-live="polite">${done
    ? html`<${State} kind="done">${done}</${State}>`
    : html`<button type="button" disabled=${isSending || isLater} onClick=${restore(false)}>Restore</button>`}
    ${error && !done && html`<p class=${isLater ? "wait" : "stop"}>${isLater ? "The item has since been modified or deleted." : sentence(error.message)}</p>`}
    ${isLater && !done && html`<button type="button" onClick=${restore(true)}>Overwrite</button>`}</div>`;
}
