import { html } from "../vendor/preact.js";
import { usePoll } from "../api.js";
import { Asking, Failure, Steps, Verdict, usePart } from "../parts.js";
import { plural } from "../text.js";

const POLL_MILLIS = 10_000;
const TABLES_SHOWN = 6;

export function Users({ cluster }) {
  const { data, error } = usePoll("/v1/users", POLL_MILLIS);
  const [shown, more] = usePart(data?.users ?? [], 100, "user");
  if (!data) return html`<${Asking} error=${error} />`;
  return html`<div class="board"><${Verdict} ...${verdictOf(data.users, cluster)} /></div>
    <div class="sheet two"><section><h2>Privileges</h2><p>The write privilege includes read, and admin includes both. A user with admin on all tables can also manage users, flags and nodes.</p>
        <${Failure} error=${error} />
        ${shown.length === 0
          ? html`<p class="soft">No users.</p>`
          : html`<table class="fixed"><thead><tr><th>user</th><th>read</th><th>write</th><th>admin</th></tr></thead>
            <tbody>${shown.map((user) => html`<tr key=${user.user}><th scope="row">${user.user}</th>
              ${["read", "write", "admin"].map((right) => html`<td key=${right}><${Names} tables=${user[right] ?? []} /></td>`)}</tr>`)}</tbody></table>`}${more}</section>
      <section><h2>Manage users</h2><p>Run these commands as an administrator.</p><${Steps} steps=${CHANGES} isLoose /></section></div>`;
}

const CHANGES = [
  { title: "Grant or revoke a privilege", command: "gamut user grant shop --write orders", text: "To revoke it, replace grant with revoke." },
  { title: "Rotate a token", command: "gamut user alter shop --new-token", text: "The old token stops working immediately." },
  { title: "Delete a user", command: "gamut user drop shop", text: "Requests with the user’s token are then rejected." },
];

function verdictOf(users, cluster) {
  const steps = [{ title: "Create a user", text: "The command saves the token in a credentials directory for the application.", command: "gamut user create shop --write carts --save shop" }];
  const first = users.length === 0 ? "No users." : `${plural(users.length, "user")}.`;
  // Only a cluster with encrypted connections knows who asks.
  return cluster.user
    ? { first, lead: "Each application or person authenticates with a token and has the privileges listed below.", steps }
    : { first, second: "Authentication is off.", kind: "wait", lead: "This cluster does not use TLS, so every client has full access without a token. On a shared network, run a secure cluster.", steps: [{ title: "Try a secure cluster on this machine", command: "gamut local up --secure --data secure --port 7600" }, ...steps] };
}

function Names({ tables }) {
  if (tables.includes("*")) return "all tables";
  if (tables.length <= TABLES_SHOWN + 1) return tables.join(", ") || html`<span class="soft">–</span>`;
  return html`${tables.slice(0, TABLES_SHOWN).join(", ")} <details><summary>and ${tables.length - TABLES_SHOWN} more</summary>${tables.slice(TABLES_SHOWN).join(", ")}</details>`;
}
