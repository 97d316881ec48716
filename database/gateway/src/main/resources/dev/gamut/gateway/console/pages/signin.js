import { html, useState } from "../vendor/preact.js";
import { setToken, token } from "../api.js";
import { Command } from "../parts.js";

/** Asks for the token of a user, which this tab keeps until it is closed. */
export function SignIn({ error, again }) {
  const [typed, setTyped] = useState("");
  const enter = (event) => {
    event.preventDefault();
    setToken(typed.trim());
    again();
  };
  return html`<div class="board"><section class="say"><div>
      <h1 class="quiet">Sign in</h1>
      <p class="lead">This cluster requires authentication. The console uses the privileges of your user.</p>
      <form class="field" onSubmit=${enter}>
        <label class="vh" for="token">Token</label>
        <input id="token" type="password" autocomplete="off" spellcheck="false" placeholder="Your token" value=${typed} onInput=${(event) => setTyped(event.target.value)} />
        <button class="main" disabled=${!typed.trim()}>Sign in</button></form>
      ${token() && html`<p class="stop" role="alert">${error.message}</p>`}</div>
    <ol class="todo one"><li><div><h2>No token yet?</h2>
      <p>An administrator can create a user and its token with this command:</p>
      <${Command}>gamut user create NAME --admin '*'</${Command}></div></li></ol></section></div>`;
}
