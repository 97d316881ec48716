// What the pages ask of the node that served them.
import { useEffect, useRef, useState } from "./vendor/preact.js";

/** A request takes no longer; a node that was frozen would hold it for ever. */
const ASK_MILLIS_MAX = 16_000;

const TOKEN = "gamut.token";
const LAB = "gamut.lab";

/** A request that the cluster refused, in its own words. */
export class Refused extends Error {
  constructor(status, code, message, body) {
    super(message);
    this.status = status;
    this.code = code;
    this.body = body;
  }
}

// The token stays in this tab, and goes in a header: other pages cannot have it sent for them.
export const token = () => sessionStorage.getItem(TOKEN);
export function setToken(value) {
  if (value) sessionStorage.setItem(TOKEN, value);
  else sessionStorage.removeItem(TOKEN);
}

/** The key of `gamut lab`; null for the console of a node. */
export const labKey = () => sessionStorage.getItem(LAB);
export const setLabKey = (value) => sessionStorage.setItem(LAB, value);

export async function send(path, options = {}) {
  const headers = new Headers(options.headers);
  if (token()) headers.set("authorization", "Bearer " + token());
  if (labKey()) headers.set("gamut-lab", labKey());
  let body = options.body;
  if (body !== undefined && typeof body !== "string" && !(body instanceof Uint8Array)) {
    body = JSON.stringify(body);
    headers.set("content-type", "application/json");
  }
  let response;
  try {
    response = await fetch(path, { ...options, headers, body, cache: "no-store" });
  } catch (failure) {
    if (failure.name === "AbortError") throw failure;
    throw new Refused(0, "unreachable", "The node that serves this console is not responding.");
  }
  if (response.ok || response.status === 300 || response.status === 304) return response;
  const said = await response.json().catch(() => ({}));
  throw new Refused(response.status, said.code ?? "", said.reason ?? response.statusText, said);
}

export const ask = async (path, options) => (await send(path, options)).json();

/**
 * Asks again and again, never twice at a time, and not while nobody looks.
 *
 * @returns the last answer, and why the last request failed, if it did
 */
export function usePoll(path, millis) {
  const [state, setState] = useState({ data: null, error: null });
  const again = useRef(() => {});
  useEffect(() => {
    const ended = new AbortController();
    let timer = 0;
    let isAsking = false;
    setState({ data: null, error: null });
    if (!path) return undefined;
    const look = async () => {
      clearTimeout(timer);
      if (isAsking || document.hidden || ended.signal.aborted) return;
      isAsking = true;
      try {
        const data = await ask(path, { signal: AbortSignal.any([ended.signal, AbortSignal.timeout(ASK_MILLIS_MAX)]) });
        setState({ data, error: null });
      } catch (error) {
        if (ended.signal.aborted) return;
        setState((before) => ({ data: before.data, error }));
      } finally {
        isAsking = false;
      }
      if (!ended.signal.aborted) timer = setTimeout(look, millis);
    };
    again.current = look;
    document.addEventListener("visibilitychange", look);
    look();
    return () => {
      ended.abort();
      clearTimeout(timer);
      document.removeEventListener("visibilitychange", look);
    };
  }, [path, millis]);
  return { ...state, again: () => again.current() };
}
