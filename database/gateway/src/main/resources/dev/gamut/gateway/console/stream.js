// Server-sent events, read with fetch: EventSource sends no token.
import { useEffect, useRef, useState } from "./vendor/preact.js";
import { send } from "./api.js";

/** The server says something at least every ten seconds. */
const SILENCE_MILLIS = 30_000;
const PAUSE_MILLIS = 1000;
const PAUSE_MILLIS_MAX = 15_000;

/** @yields each event with its `id`, and `data` if it has more than that */
async function* events(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  let event = {};
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    const lines = (rest + value).split("\n");
    rest = lines.pop();
    for (const line of lines) {
      const [, field, text] = /^(\w*):? ?(.*?)\r?$/s.exec(line) ?? [];
      if (field) event[field] = field === "data" && "data" in event ? event.data + "\n" + text : text;
      else if (line.trim() === "") {
        yield event;
        event = {};
      }
    }
  }
}

const pause = (millis, signal) => new Promise((go) => {
  const timer = setTimeout(go, millis);
  signal.addEventListener("abort", () => (clearTimeout(timer), go()));
});

/**
 * Reads a stream as long as it is wanted and somebody looks, and goes on where it ended.
 *
 * @param take gets each event
 * @returns whether it is open, why it is not, and a way to begin anew with what comes from now on
 */
export function useStream(path, isWanted, take) {
  const [state, setState] = useState({ isOpen: false, error: null });
  const [isSeen, setSeen] = useState(!document.hidden);
  const [begun, setBegun] = useState(0);
  const last = useRef(null);
  const taker = useRef(take);
  taker.current = take;
  useEffect(() => {
    const look = () => setSeen(!document.hidden);
    document.addEventListener("visibilitychange", look);
    return () => document.removeEventListener("visibilitychange", look);
  }, []);
  useEffect(() => {
    if (!isWanted || !isSeen) return undefined;
    const ended = new AbortController();
    keepReading(path, last, ended.signal, (event) => taker.current(event), setState);
    return () => {
      ended.abort();
      setState({ isOpen: false, error: null });
    };
  }, [path, isWanted, isSeen, begun]);
  const skip = () => {
    last.current = null;
    setBegun(begun + 1);
  };
  return { ...state, skip };
}

async function keepReading(path, last, ended, take, setState) {
  let wait = PAUSE_MILLIS;
  while (!ended.aborted) {
    try {
      await readOnce(path, last, ended, take, () => {
        wait = PAUSE_MILLIS;
        setState({ isOpen: true, error: null });
      });
      if (!ended.aborted) setState({ isOpen: false, error: null });
    } catch (error) {
      if (ended.aborted) return;
      setState({ isOpen: false, error });
      if (error.status === 410 && error.body.position) last.current = error.body.position;
      // To ask again does not help until something has changed.
      else if (error.status >= 400 && error.status < 500 && error.status !== 429) return;
    }
    await pause(wait, ended);
    wait = Math.min(2 * wait, PAUSE_MILLIS_MAX);
  }
}

async function readOnce(path, last, ended, take, opened) {
  const silence = new AbortController();
  let timer = 0;
  const heard = () => {
    clearTimeout(timer);
    timer = setTimeout(() => silence.abort(), SILENCE_MILLIS);
  };
  const headers = { accept: "text/event-stream" };
  if (last.current) headers["last-event-id"] = last.current;
  heard();
  try {
    const response = await send(path, { headers, signal: AbortSignal.any([ended, silence.signal]) });
    opened();
    for await (const event of events(response)) {
      if (ended.aborted) return;
      heard();
      if (event.id) last.current = event.id;
      take(event);
    }
  } catch (error) {
    // A lost connection is no refusal.
    if (error.status) throw error;
  } finally {
    clearTimeout(timer);
  }
}
