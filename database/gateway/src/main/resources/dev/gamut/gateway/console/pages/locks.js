import { html } from "../vendor/preact.js";
import { usePoll } from "../api.js";
import { Asking, Failure, Meter, State, Verdict, usePart } from "../parts.js";
import { count, length, plural, quoted, since } from "../text.js";

const POLL_MILLIS = 2000;

export function Locks() {
  const { data, error } = usePoll("/v1/locks", POLL_MILLIS);
  const [shown, more] = usePart(data?.locks ?? [], 100, "lock");
  if (!data) return html`<${Asking} error=${error} />`;
  return html`<div class="board"><${Verdict} ...${verdictOf(data)} /></div>
    <div class="sheet"><section><h2>Locks</h2>
      <p>The holder renews its lock three times per lease period. If the lease expires, the lock passes to the next client in the queue.</p>
      <${Failure} error=${error} />
      ${shown.length > 0 && html`<table class="fixed locks"><thead><tr><th>lock</th><th>holder</th><th class="w">held for</th><th>lease remaining</th><th class="num w">fencing token</th></tr></thead>
        ${shown.map((lock) => html`<${Lock} key=${lock.lock} lock=${lock} />`)}</table>`}${more}
      ${data.after && html`<p class="more soft">The list is truncated. Run <code>gamut lock list</code> to list all locks.</p>`}</section></div>`;
}

function verdictOf({ locks, after }) {
  const held = locks.filter((lock) => lock.holders.length > 0);
  const waiting = locks.reduce((sum, lock) => sum + lock.waiting, 0);
  if (locks.length === 0) {
    return {
      first: "No locks are held.",
      lead: "A distributed lock lets one client at a time run a job, on any machine. If the holder fails, another client takes over.",
      steps: [{ title: "Run a command under a lock", text: "A second instance waits until the first one exits.", command: "gamut lock backup -- ./nightly.sh" }],
    };
  }
  const [first] = held;
  return {
    first: `${after ? "More than " : ""}${plural(held.length, "lock")} ${held.length === 1 ? "is" : "are"} held.`,
    second: waiting > 0 && `${plural(waiting, "client")} ${waiting === 1 ? "is" : "are"} waiting.`,
    kind: "",
    lead: "If a holder fails, the next client in the queue acquires the lock.",
    steps: first && [{ title: "Force the release of a lock", text: "The next client acquires it immediately. The previous holder finds out within a third of its lease period.", command: `gamut lock release ${quoted(first.lock)}` }],
  };
}

/** Holders first, then the queue. */
function Lock({ lock }) {
  const members = [...lock.holders.map((member) => ({ ...member, holds: true })), ...lock.waiters];
  const untold = lock.waiting - lock.waiters.length;
  return html`<tbody>${members.map((member, i) => html`<tr key=${member.claim}>
      ${i === 0 && html`<th scope="rowgroup" rowspan=${members.length + (untold > 0 ? 1 : 0)}>${lock.lock}${lock.permits > 1 && html`<small>${lock.holders.length} of ${count(lock.permits)} permits</small>`}</th>`}
      <td>${member.owner}${!member.holds && html`<small><${State} kind="todo">waiting for ${since(member.since)}</${State}></small>`}</td>
      <td class="w soft">${member.holds && since(member.since)}</td>
      <td>${member.holds && html`<${Meter} part=${member.leftMillis / member.leaseMillis}>${length(member.leftMillis)}</${Meter}>`}</td>
      <td class="num w">${member.fencingToken}</td></tr>`)}
    ${untold > 0 && html`<tr><td colspan="4" class="soft">and ${count(untold)} more waiting</td></tr>`}</tbody>`;
}
