// What several pages draw alike.
import { html, useEffect, useRef, useState } from "./vendor/preact.js";
import { length, plural, sentence } from "./text.js";

/** A state: a shape, a word, and a colour only for trouble. */
export const State = ({ kind = "ok", children }) => html`
  <span class=${"state " + (["ok", "done", "todo"].includes(kind) ? "" : kind === "pause" ? "stop" : kind)}>
    <svg aria-hidden="true"><use href=${"#" + kind} /></svg>${children}
  </span>`;

/** A command to copy. */
export function Command({ children }) {
  const text = [children].flat().join("");
  const [isCopied, setCopied] = useState(false);
  const code = useRef(null);
  const copy = async () => {
    if (navigator.clipboard) await navigator.clipboard.writeText(text);
    else {
      // Plain connections to other hosts have no clipboard but this one.
      getSelection().selectAllChildren(code.current);
      document.execCommand("copy");
    }
    setCopied(true);
    setTimeout(() => setCopied(false), 2000);
  };
  return html`<span class="cmd"><code tabindex="0" ref=${code}>${text}</code>
    <button type="button" aria-label=${"Copy " + text} onClick=${copy}>${isCopied ? "Copied" : "Copy"}</button></span>`;
}

/** The verdict, and beside it what to do. */
export function Verdict({ first, second, kind = "stop", lead, steps = [], isLoose, children }) {
  return html`<section class="say" aria-label="Summary">
    <div>
      <div aria-live="polite"><h1><span>${first}</span>${" "}${second && html`<span class=${kind}>${second}</span>`}</h1></div>
      <p class="lead">${lead}</p>
    </div>
    ${children ?? (steps.length > 0 && html`<${Steps} steps=${steps} isLoose=${isLoose} />`)}
  </section>`;
}

/** What to do, in this order; or in any. */
export const Steps = ({ steps, isLoose = steps.length === 1 }) => html`<ol class=${"todo" + (isLoose ? " one" : "")}>
  ${steps.map((step) => html`<li key=${step.title}><div><h2>${step.title}</h2>
    ${step.text && html`<p>${step.text}</p>`}
    ${step.command && html`<${Command}>${step.command}</${Command}>`}</div></li>`)}
</ol>`;

/** Draws samples, each with a time `at` and a `value`, the newest on the right. */
export function Spark({ samples, width = 108, height = 22 }) {
  const span = samples.at(-1)?.at - samples[0]?.at;
  if (!(span > 0)) return html`<svg class="spark" aria-hidden="true"></svg>`;
  const top = Math.max(...samples.map(({ value }) => value), 1);
  const path = samples.map(({ at, value }) => `${((width * (at - samples[0].at)) / span).toFixed(1)} ${(height - 2 - (value / top) * (height - 4)).toFixed(1)}`);
  return html`<svg class="spark" viewBox=${`0 0 ${width} ${height}`} preserveAspectRatio="none" aria-hidden="true">
    <path d=${"M" + path.join("L")} /></svg>`;
}

/** A bar beside its figure. */
export const Meter = ({ part, children }) => html`<span class="meter">
  <i style=${`--v:${Math.min(100, Math.round(100 * part))}%`}></i><span>${children}</span></span>`;

export const TableLink = ({ name }) => html`<a href=${"#/tables/" + encodeURIComponent(name)}>${name}</a>`;

export const NodeLink = ({ name }) => html`<a href=${"#/nodes/" + encodeURIComponent(name)}>${name}</a>`;

/** The server does not distinguish a missing table from one that the user cannot read. */
export const TableNotFound = ({ name }) => html`<div class="board"><${Verdict} first="Table not found."
  lead=${html`The table <code>${name}</code> does not exist, or you do not have the privilege to read it. <a href="#/tables">List all tables.</a>`} /></div>`;

/** A failure, in the words of who refused. */
export const Failure = ({ error }) =>
  error && html`<p class="failure" role="alert"><${State} kind="stop">${error.message}</${State}></p>`;

/** The width that an element has on the page. */
export function useWidth() {
  const element = useRef(null);
  const [width, setWidth] = useState(0);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry.contentRect.width)));
    observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return [element, width];
}

/** Asks before something is lost. */
export function Confirm({ children, question, yes, onYes, ...rest }) {
  const dialog = useRef(null);
  return html`<button type="button" ...${rest} onClick=${() => dialog.current.showModal()}>${children}</button>
    <dialog ref=${dialog}><form method="dialog" onSubmit=${(event) => event.stopPropagation()}><p>${question}</p>
      <div class="buttons"><button class="main" onClick=${onYes}>${yes}</button><button>Cancel</button></div></form></dialog>`;
}

export const Ago = ({ millis }) => html`${length(millis)} ago`;

/** The first of many, and a button for the rest. */
export function usePart(all, size, one) {
  const [shown, setShown] = useState(size);
  const rest = all.length - shown;
  return [all.slice(0, shown), rest > 0 && html`<p class="more"><button type="button" onClick=${() => setShown(shown + 10 * size)}>Show more</button>
    <span class="soft">${plural(rest, `more ${one}`)}</span></p>`];
}

/** Stands where a page will be, until the nodes have answered, or if they refuse. */
export const Asking = ({ error }) => html`<div class="board"><section class="say"><div aria-live="polite">
  <h1 class="quiet">${!error ? "Loading…" : error.status === 403 ? "Permission denied." : "This page is unavailable."}</h1>
  ${error && html`<p class="lead">${sentence(error.message)}</p>`}</div></section></div>`;

/** A request that a button or form sends: whether it is under way, and why it failed. */
export function useRequest() {
  const [state, setState] = useState({ isSending: false, error: null });
  const run = async (request) => {
    setState({ isSending: true, error: null });
    try {
      await request();
      setState({ isSending: false, error: null });
    } catch (error) {
      setState({ isSending: false, error });
    }
  };
  return { ...state, run };
}
