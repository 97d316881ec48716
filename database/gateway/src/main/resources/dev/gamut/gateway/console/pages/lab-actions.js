// What people do to the nodes and to the shop: said in words, and sent once.
import { html, useEffect, useRef, useState } from "../vendor/preact.js";
import { send } from "../api.js";

/** Each action as a button says it, and while it is under way. */
const WORDS = {
  kill: ["Kill", "Killing"],
  pause: ["Pause", "Pausing"],
  wipe: ["Wipe", "Wiping"],
  cut: ["Isolate", "Isolating"],
  heal: ["Reconnect", "Connecting"],
  start: ["Start", "Starting"],
  resume: ["Resume", "Resuming"],
  storm: ["Start retry storm", "Starting"],
  calm: ["Stop retry storm", "Stopping"],
  devices: ["Update on both devices", "Updating"],
  merge: ["Merge the carts", "Merging"],
};

const keyOf = (body) => body.node ?? body.action;
const isOf = (action, body) => action.kind === body.action && (action.node || undefined) === body.node;
const about = (body, word) => (body.node ? `${word} ${body.node}` : word);

/** `Isolate n3`, or `Isolating n3` while that is under way. */
export function wordsOf(body, isDoing = false) {
  if (body.action === "latency") return body.millis > 0 ? `Add ${body.millis} ms latency` : "Remove latency";
  return about(body, WORDS[body.action][isDoing ? 1 : 0]);
}

/** An answered action is over once a state shows it, and at the latest with the second one. */
function isOver(doing, state) {
  if (!doing.isAnswered) return false;
  const isShown = (state.actions ?? []).some((action) => isOf(action, doing.body) && action.atMillis >= doing.since);
  return isShown || doing.states >= 2;
}

/** @returns `act(body)`, what is under way by node or action, and why the last one failed */
export function useActions(state, again) {
  const [doing, setDoing] = useState({});
  const [error, setError] = useState(null);
  const latest = useRef({});
  const change = (key, value) => {
    const { [key]: _, ...others } = latest.current;
    latest.current = value ? { ...others, [key]: value } : others;
    setDoing(latest.current);
  };

  useEffect(() => {
    for (const [key, each] of Object.entries(latest.current)) {
      const next = each.isAnswered ? { ...each, states: each.states + 1 } : each;
      change(key, state && isOver(next, state) ? null : next);
    }
  }, [state]);

  const act = async (body) => {
    const key = keyOf(body);
    if (latest.current[key]) return;
    const begun = { body, since: state.timeMillis, states: 0 };
    change(key, begun);
    setError(null);
    try {
      await send("/lab/do", { method: "POST", body });
      change(key, { ...begun, isAnswered: true });
      again();
    } catch (refused) {
      change(key, null);
      setError(refused);
    }
  };
  return { act, doing, error };
}

/** A button stays in reach of the keyboard while nothing can be pressed, so it is not `disabled`. */
export const Press = ({ isWaiting, onPress, kind, label, children }) =>
  html`<button type="button" class=${kind} aria-disabled=${isWaiting ? "true" : undefined} aria-label=${label} onClick=${isWaiting ? undefined : onPress}>${children}</button>`;

/** What a button for an action says and does now. */
export function pressOf(body, { act, doing }) {
  const under = doing[keyOf(body)];
  return { isWaiting: Boolean(under), words: wordsOf(body, under?.body.action === body.action), onPress: () => act(body) };
}

/** @param label a shorter word where the node's name stands beside it, such as `Kill` */
export function Act({ body, actions, label, kind }) {
  const { words, ...press } = pressOf(body, actions);
  const isDoing = actions.doing[keyOf(body)]?.body.action === body.action;
  return html`<${Press} ...${press} kind=${kind} label=${words}>${isDoing ? (WORDS[body.action]?.[1] ?? label) : label}</${Press}>`;
}

export const labelOf = (action) => WORDS[action][0];

/** What brings all back to where nothing is broken. */
export const mends = (state) => [
  ...state.nodes.flatMap(({ node, state: is, isCut }) => [
    ...(isCut ? [{ action: "heal", node }] : []),
    ...(is === "stopped" ? [{ action: "start", node }] : is === "paused" ? [{ action: "resume", node }] : []),
  ]),
  ...(state.load === "storm" ? [{ action: "calm" }] : []),
  ...(state.latencyMillis > 0 ? [{ action: "latency", millis: 0 }] : []),
];
