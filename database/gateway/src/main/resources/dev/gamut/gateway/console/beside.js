// Two values of an item, one beside the other.
import { html } from "./vendor/preact.js";
import { State } from "./parts.js";
import { plural, valueText } from "./text.js";

const PREVIEW_MAX = 300;
const SHOWN_MAX = 20_000;

/** A value on one line. */
export function Preview({ item, none }) {
  if (!item) return html`<span class="soft">${none}</span>`;
  if (item.siblings) return html`<${State} kind="wait">${plural(item.siblings.length, "value")}</${State}>`;
  const text = valueText(item);
  if (text === "") return html`<span class="soft">empty</span>`;
  return html`<code class="cut-off" dir="auto">${"base64" in item && html`<span class="soft">bytes </span>`}${text.slice(0, PREVIEW_MAX)}</code>`;
}

const textOf = (item) => (!item ? null : item.siblings ? item.siblings.map((each) => valueText(each, true)).join("\n") : valueText(item, true));

/** A comma behind a field says only that another follows. */
const bare = (line) => line.replace(/,$/, "");

function Side({ title, text, other, none }) {
  if (text === null) return html`<div><h3>${title}</h3><p class="soft">${none}</p></div>`;
  const others = other === null ? null : new Set(other.split("\n").map(bare));
  const lines = text.slice(0, SHOWN_MAX).split("\n");
  return html`<div><h3>${title}</h3><pre tabindex="0">${lines.map((line, i) => (!others || others.has(bare(line)) ? line + "\n" : html`<mark key=${i}>${line}</mark>${"\n"}`))}</pre>
    ${text.length > SHOWN_MAX && html`<p class="soft">${plural(text.length - SHOWN_MAX, "more character")} not shown.</p>`}</div>`;
}

/**
 * Marks the lines that only one of them has.
 *
 * @param sides two, each with a title, an item and what to say if there is none
 */
export function Beside({ sides, children }) {
  const [left, right] = sides.map((side) => textOf(side.item));
  return html`<div class="sib"><${Side} ...${sides[0]} text=${left} other=${right} /><${Side} ...${sides[1]} text=${right} other=${left} />
    <p class="merge">${children}</p></div>`;
}
