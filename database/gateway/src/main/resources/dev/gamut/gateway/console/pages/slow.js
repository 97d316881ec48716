// The slowest recent requests, as `gamut status --slow` reports them.
import { html } from "../vendor/preact.js";
import { usePoll } from "../api.js";
import { Asking, Failure, NodeLink, Verdict } from "../parts.js";
import { millis, plural } from "../text.js";

const POLL_MILLIS = 5000;

const CAUSES = {
  queue: "queued on the node",
  lock: "waiting for a transaction lock",
  log: "replicating the log (disk and network)",
  replicas: "waiting for other replicas",
  store: "reading from storage",
  node: "forwarded to another node",
};

export function SlowRequests() {
  const { data, error } = usePoll("/v1/slow", POLL_MILLIS);
  if (!data) return html`<${Asking} error=${error} />`;
  const { requests } = data;
  return html`<div class="board"><${Verdict} first=${requests.length === 0 ? "No slow requests." : `${plural(requests.length, "slow request")}.`}
      lead="Each node retains its slowest requests of the last ten minutes that took at least 10 ms. This page shows up to 100 of them, for the tables that you can read." /></div>
    <div class="sheet"><${Failure} error=${error} />
      ${requests.length > 0 && html`<section aria-label="Slowest requests"><h2>Slowest requests</h2>
        <table class="fixed"><thead><tr><th style="width:10ch">duration</th><th>request</th><th class="w">consistency level</th><th class="w" style="width:10ch">node</th><th>main cause</th></tr></thead>
        <tbody>${requests.map((request, i) => html`<${Row} key=${i} request=${request} />`)}</tbody></table></section>`}</div>`;
}

const duration = (time) => `${millis(1000 * time) || 0} ms`;

/** `table` means that the request did not specify a level. */
function levelOf({ askedLevel, givenLevel }) {
  if (!askedLevel || askedLevel === "table") return givenLevel ?? html`<span class="soft">default</span>`;
  return givenLevel && givenLevel !== askedLevel ? `${askedLevel} (delivered: ${givenLevel})` : askedLevel;
}

const Row = ({ request }) => html`<tr><th scope="row">${duration(request.millis)}</th>
  <td>${request.operation} on <b>${request.table}</b><code class="cut-off" title=${request.key}>${request.key}</code></td>
  <td class="w">${levelOf(request)}</td><td class="w"><${NodeLink} name=${request.node} /></td>
  <td>${request.waitedFor ? html`${CAUSES[request.waitedFor] ?? request.waitedFor}<small>${duration(request.waitedMillis)}</small>` : html`<span class="soft">unknown</span>`}</td></tr>`;
