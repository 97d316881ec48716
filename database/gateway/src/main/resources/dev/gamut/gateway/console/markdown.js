// Renders a page of the manual as elements. No text is ever interpreted as HTML.
import { html } from "./vendor/preact.js";
import { Marked } from "./vendor/marked.js";

const ROOT = "https://manual.invalid/docs/";

/** The indented blocks of the site generator: `!!! warning "Title"` and the tab `=== "Java"`. */
const BOX = /^(?:!!! +(\w+)(?: +"(.*)")?|=== +"(.*)") *\n((?: *\n| {4}.*(?:\n|$))*)/;

const parser = new Marked({
  extensions: [{
    name: "box",
    level: "block",
    tokenizer(source) {
      const [raw, kind, title, tab, body] = BOX.exec(source) ?? [];
      return raw && { type: "box", raw, kind, title: tab ?? title ?? kind, tokens: this.lexer.blockTokens(body.replace(/^ {4}/gm, ""), []) };
    },
  }],
});

const ENTITIES = { amp: "&", lt: "<", gt: ">", quot: '"', nbsp: "\u00a0" };
const decoded = (text) => text.replace(/&(\w+);/g, (all, name) => ENTITIES[name] ?? all);

const plain = (tokens) => tokens.map((token) => (token.tokens ? plain(token.tokens) : token.text)).join("");

/** The anchor that the site generator gives a heading. */
const anchorOf = (text) => text.toLowerCase().replace(/[^\w\s-]/g, "").trim().replace(/[-\s]+/g, "-");

/** Returns a relative link's path within `docs/`, which is null outside it, and its anchor. */
function resolve(href, page) {
  const url = new URL(href, ROOT + page);
  return { path: url.href.startsWith(ROOT) ? url.pathname.slice("/docs/".length) : null, outside: url.pathname.slice(1), anchor: url.hash.slice(1) };
}

function link({ href, tokens }, page) {
  const label = elements(tokens, page);
  if (/^https?:/.test(href)) return html`<a href=${href} target="_blank" rel="noreferrer">${label}</a>`;
  const { path, outside, anchor } = resolve(href, page);
  // Other files of the checkout or release archive are not served.
  if (!path) return plain(tokens).includes(outside) ? label : html`${label} (<code>${outside}</code>)`;
  return html`<a href=${path.endsWith(".md") ? `#/manual/${path}${anchor && "?at=" + anchor}` : "manual/" + path}>${label}</a>`;
}

function table({ header, rows }, page) {
  const cells = (Tag, row) => html`<tr>${row.map((cell) => html`<${Tag} class=${cell.align === "right" ? "num" : ""}>${elements(cell.tokens, page)}</${Tag}>`)}</tr>`;
  return html`<div class="scroll" tabindex="0"><table><thead>${cells("th", header)}</thead><tbody>${rows.map((row) => cells("td", row))}</tbody></table></div>`;
}

const TAGS = { paragraph: "p", blockquote: "blockquote", list_item: "li", strong: "strong", em: "em", del: "del" };

function element(token, page) {
  const children = () => elements(token.tokens, page);
  if (token.type in TAGS) return html`<${TAGS[token.type]}>${children()}<//>`;
  switch (token.type) {
    case "heading":
      return html`<${"h" + token.depth} data-anchor=${anchorOf(plain(token.tokens))}>${children()}<//>`;
    case "list":
      return html`<${token.ordered ? "ol" : "ul"} start=${token.ordered ? token.start : undefined}>${elements(token.items, page)}<//>`;
    case "box":
      return html`<div class=${token.kind ? "box admonition" : "box"}><p><strong>${token.title}</strong></p>${children()}</div>`;
    case "code":
      return html`<pre tabindex="0">${token.text}</pre>`;
    case "codespan":
      return html`<code>${token.text}</code>`;
    case "link":
      return link(token, page);
    case "image":
      return html`<img src=${"manual/" + resolve(token.href, page).path} alt=${token.text} />`;
    case "table":
      return table(token, page);
    case "br":
      return html`<br />`;
    case "hr":
      return html`<hr />`;
    case "html":
      return token.text.startsWith("<!--") ? null : /^<br\b/.test(token.text) ? html`<br />` : token.text;
    default:
      return token.tokens ? children() : decoded(token.text ?? "");
  }
}

const elements = (tokens, page) => tokens.map((token) => element(token, page));

/** @param page the path of the source within `docs/`, to which its links are relative */
export const renderMarkdown = (source, page) => elements(parser.lexer(source), page);
