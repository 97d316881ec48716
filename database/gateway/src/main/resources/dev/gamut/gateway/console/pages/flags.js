import { html, useEffect, useRef, useState } from "../vendor/preact.js";
import { ask, send, usePoll } from "../api.js";
import { parse } from "../json.js";
import { Asking, Confirm, Failure, Meter, Verdict, usePart, useRequest } from "../parts.js";
import { plural, since } from "../text.js";

const POLL_MILLIS = 5000;

export const pathOf = (flag) => `/v1/flags/${encodeURIComponent(flag)}`;

export function Flags() {
  const { data, error, again } = usePoll("/v1/flags", POLL_MILLIS);
  const [chosen, setChosen] = useState(null);
  // The cluster keeps notes of its own among them.
  const flags = (data?.flags ?? []).filter((flag) => !flag.flag.startsWith("gamut."));
  const [shown, more] = usePart(flags, 100, "flag");
  if (!data) return html`<${Asking} error=${error} />`;
  const on = flags.filter((flag) => flag.percent > 0).length;
  return html`<div class="board"><${Verdict} first=${flags.length === 0 ? "No feature flags." : `${on} of ${plural(flags.length, "flag")} ${on === 1 ? "is" : "are"} on.`}
      lead="A feature flag turns a feature on for all users or for a percentage of them. Running applications see a change within a second."
      steps=${[{ title: "Evaluate a flag for a user", text: "Raising the percentage keeps the flag on for users who already have it.", command: `gamut flag show ${flags[0]?.flag ?? "new-checkout"} --key alice` }]} /></div>
    <div class="sheet two"><section><h2>Flags</h2><p>Select a flag to edit it.</p><${Failure} error=${error} />
        ${shown.length > 0 && html`<table class="fixed flags"><thead><tr><th>flag</th><th>rollout</th><th>value</th><th class="num w">changed</th></tr></thead>
          <tbody>${shown.map((flag) => html`<tr key=${flag.flag}>
            <th scope="row"><button type="button" class="link" aria-pressed=${flag.flag === chosen} onClick=${() => setChosen(flag.flag)}>${flag.flag}</button></th>
            <td><${Meter} part=${flag.percent / 100}>${share(flag.percent)}</${Meter}></td>
            <td>${"value" in flag && html`<code class="cut-off">${JSON.stringify(flag.value)}</code>`}</td>
            <td class="num w soft">${since(flag.changed)} ago</td></tr>`)}</tbody></table>`}${more}</section>
      <${Form} key=${chosen ?? ""} ...${{ chosen, again }} leave=${() => setChosen(null)} /></div>`;
}

const share = (percent) => `${percent}%`;

/** Whether the text is a value that a flag can have. */
function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return text.trim() === "";
  }
}

/** When a flag was changed last; undefined if there is none. */
async function changedAt(name) {
  try {
    return (await ask(pathOf(name))).changed;
  } catch (error) {
    if (error.status === 404) return undefined;
    throw error;
  }
}

/** Changes the chosen flag, or makes a new one. */
function Form({ chosen, again, leave }) {
  const [typed, setTyped] = useState({ name: "", percent: "100", value: "" });
  const { isSending, error, run } = useRequest();
  const [done, setDone] = useState("");
  const section = useRef(null);
  const known = useRef(undefined);
  const set = (field) => (event) => {
    setDone("");
    setTyped({ ...typed, [field]: event.target.value });
  };
  useEffect(() => {
    if (!chosen) return;
    section.current.scrollIntoView({ block: "nearest" });
    // Read as text: long numbers stay as they are.
    run(async () => {
      const flag = parse(await (await send(pathOf(chosen))).text());
      known.current = flag.changed;
      setTyped({ name: chosen, percent: String(flag.percent), value: "value" in flag ? JSON.stringify(flag.value, null, 2) : "" });
    });
  }, []);
  const save = (event) => {
    event.preventDefault();
    const name = typed.name.trim();
    run(async () => {
      const value = typed.value.trim();
      const now = await changedAt(name);
      if (now !== known.current) throw new Error(chosen ? "Another client modified this flag. Close the form and select the flag again." : "A flag with this name already exists. Select it in the list.");
      await send(pathOf(name), { method: "PUT", body: `{"percent": ${Number(typed.percent)}${value && `, "value": ${value}`}}`, headers: { "content-type": "application/json" } });
      if (chosen) known.current = await changedAt(name);
      again();
      setDone(`${name} is on for ${share(Number(typed.percent))} of users.`);
      if (!chosen) setTyped({ name: "", percent: "100", value: "" });
    });
  };
  const remove = () => run(async () => {
    await send(pathOf(chosen), { method: "DELETE" });
    again();
    leave();
  });
  const isValid = isJson(typed.value);
  return html`<section ref=${section}><h2>${chosen ?? "New flag"}</h2><p>${chosen ? "Saving replaces both the percentage and the value." : "Applications see a new flag within a second."}</p>
    <form class="lines" onSubmit=${save}>
      ${!chosen && html`<label for="flag">Name</label><input id="flag" required pattern="[a-z][a-z0-9._\\-]*" maxlength="64" title="Lowercase letters, digits, hyphens, underscores and dots, starting with a letter" spellcheck="false" autocapitalize="off" value=${typed.name} onInput=${set("name")} />`}
      <label for="percent">Percentage of users</label>
      <div class="buttons"><input id="percent" type="number" required min="0" max="100" step="0.01" value=${typed.percent} onInput=${set("percent")} />
        <button type="button" onClick=${() => setTyped({ ...typed, percent: "0" })}>None</button><button type="button" onClick=${() => setTyped({ ...typed, percent: "100" })}>All</button></div>
      <label for="value">JSON value that applications receive when the flag is on (optional)</label>
      <textarea id="value" rows="5" spellcheck="false" aria-invalid=${!isValid} value=${typed.value} onInput=${set("value")}></textarea>
      ${!isValid && html`<p class="stop">The value is not valid JSON. Strings need double quotes.</p>`}
      <${Failure} error=${error} />
      <div class="buttons"><button class="main" disabled=${isSending || !isValid}>${chosen ? "Save" : "Create"}</button>
        ${chosen && html`<button type="button" onClick=${leave}>Close</button><${Confirm} question=${html`Delete <b>${chosen}</b>? Applications that still read it will see it as off.`} yes="Delete" onYes=${remove}>Delete</${Confirm}>`}</div>
      <p class="soft" aria-live="polite">${done}</p></form></section>`;
}
