// The manual of the node's release. It needs neither a token nor an available cluster.
import { html, useEffect, useState } from "../vendor/preact.js";
import { send } from "../api.js";
import { Failure } from "../parts.js";

const CONTENTS = "index.md";

async function load(page) {
  if (!/^([\w-]+\/)*[\w.-]+\.md$/.test(page)) throw new Error("The manual has no such page.");
  // The parser is loaded only for the manual.
  const [{ renderMarkdown }, response] = await Promise.all([import("../markdown.js"), send("manual/" + page)]);
  return renderMarkdown(await response.text(), page);
}

function Page({ page, anchor }) {
  const [{ content, error }, setState] = useState({});
  useEffect(() => {
    load(page).then(
      (loaded) => setState({ content: loaded }),
      (failure) => setState({ error: failure.status === 404 ? new Error("The manual has no such page.") : failure }));
  }, [page]);
  useEffect(() => {
    if (content && anchor) document.querySelector(`[data-anchor="${CSS.escape(anchor)}"]`)?.scrollIntoView();
  }, [content, anchor]);
  return html`<article class="manual">${page !== CONTENTS && html`<p><a href="#/manual">Contents</a></p>`}
    <${Failure} error=${error} />${content}</article>`;
}

export function Manual({ route }) {
  const page = route.path.slice(1).join("/") || CONTENTS;
  return html`<div class="sheet"><${Page} key=${page} page=${page} anchor=${route.query.get("at")} /></div>`;
}
