// The frame around all pages: the address says which one, the cluster is asked once for all.
import { html, render, useEffect, useRef, useState } from "./vendor/preact.js";
import { labKey, setLabKey, setToken, token, usePoll } from "./api.js";
import { remember, retain } from "./history.js";
import { sitesOf } from "./reach.js";
import { clock, quoted } from "./text.js";
import { Backups } from "./pages/backups.js";
import { Changes } from "./pages/changes.js";
import { ConsumersPage } from "./pages/consumers.js";
import { Flags } from "./pages/flags.js";
import { HotKeys } from "./pages/hot.js";
import { Lab } from "./pages/lab.js";
import { Ledgers } from "./pages/ledgers.js";
import { Locks } from "./pages/locks.js";
import { Manual } from "./pages/manual.js";
import { NodePage } from "./pages/node.js";
import { Overview } from "./pages/overview.js";
import { SignIn } from "./pages/signin.js";
import { Sites } from "./pages/sites.js";
import { SlowRequests } from "./pages/slow.js";
import { TablePage } from "./pages/table.js";
import { Tables } from "./pages/tables.js";
import { Users } from "./pages/users.js";

const POLL_MILLIS = 2000;
const HISTORY_POLL_MILLIS = 10_000;

/** Each answer costs the nodes a look at all their replicas. */
const LARGE_PARTITIONS = 1000;
const LARGE_POLL_MILLIS = 5000;

const PAGES = {
  "": { name: "Overview", page: Overview, command: () => "gamut status" },
  tables: { name: "Tables", page: ({ route, ...rest }) => (route.path[1] ? html`<${TablePage} key=${route.path[1]} ...${{ route, ...rest }} />` : html`<${Tables} ...${rest} />`), command: (route) => (route.path[1] ? `gamut status ${quoted(route.path[1])}` : "gamut table list") },
  nodes: { name: "Node", page: NodePage, command: () => "gamut status", isListed: () => false },
  sites: { name: "Sites", page: Sites, command: () => "gamut status", isListed: (cluster) => cluster && sitesOf(cluster).length > 1 },
  hot: { name: "Hot keys", page: HotKeys, command: () => "gamut hot" },
  slow: { name: "Slow requests", page: SlowRequests, command: () => "gamut status --slow" },
  consumers: { name: "Consumers", page: ConsumersPage, command: () => "gamut status" },
  changes: { name: "Changes", page: Changes, command: (route) => `gamut watch ${quoted(route.path[1] ?? "TABLE")}` },
  conflicts: { name: "Conflicts", page: Ledgers, command: ledgerCommand },
  locks: { name: "Locks", page: Locks, command: () => "gamut lock list" },
  flags: { name: "Flags", page: Flags, command: () => "gamut flag list" },
  backups: { name: "Backups", page: Backups, command: () => "gamut backup list DIRECTORY" },
  users: { name: "Users", page: Users, command: () => "gamut user list" },
  lab: { name: "Lab", page: Lab, command: () => "gamut lab", isListed: labKey },
  manual: { name: "Manual", page: Manual, command: () => "gamut --help" },
};

/** What became of lost values depends on how a table agrees. */
function ledgerCommand(route, cluster) {
  const table = cluster?.tables.find((each) => each.name === route.path[1]);
  const name = quoted(route.path[1] ?? "TABLE");
  if (table?.strategy === "single-leader") return `gamut losses ${name}`;
  return table?.conflict === "siblings" ? `gamut get ${name} KEY` : `gamut conflicts ${name}`;
}

function routeOf(hash) {
  const [path, query] = hash.replace(/^#\/?/, "").split("?", 2);
  const words = path.split("/").filter((word) => word !== "").map((word) => {
    try {
      return decodeURIComponent(word);
    } catch {
      return word;
    }
  });
  return { path: words, query: new URLSearchParams(query) };
}

function useRoute() {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const changed = (event) => {
      // The address of another lab, in the same tab.
      if (location.hash.startsWith("#lab=")) return location.reload();
      setHash(location.hash);
      const isSamePage = event.oldURL.split("?")[0] === event.newURL.split("?")[0];
      if (!isSamePage) window.scrollTo(0, 0);
      return undefined;
    };
    window.addEventListener("hashchange", changed);
    return () => window.removeEventListener("hashchange", changed);
  }, []);
  return routeOf(hash);
}

function ThemeButton() {
  const root = document.documentElement;
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  const [theme, setTheme] = useState(root.dataset.theme ?? system);
  const other = theme === "dark" ? "light" : "dark";
  const change = () => {
    root.dataset.theme = other;
    localStorage.setItem("gamut.theme", other);
    setTheme(other);
  };
  return html`<button type="button" class="theme" onClick=${change} aria-label=${`Switch to the ${other} theme`}>${other === "dark" ? "Dark" : "Light"}</button>`;
}

const Brand = () => html`<a class="brand" href="#/"><svg width="17" height="24" viewBox="0 0 17 24" aria-hidden="true">
  <path d="M0 4h17M0 12h17M0 20h17" stroke="currentColor" stroke-opacity=".5" /><path d="M8.5 4v16" stroke="currentColor" stroke-width="1.6" />
  <circle cx="8.5" cy="12" r="4.6" fill="currentColor" /></svg>Gamut</a>`;

const Link = ({ id, current, children }) =>
  html`<a href=${"#/" + id} aria-current=${id === current ? "page" : undefined}>${children}</a>`;

function Who({ cluster }) {
  if (token()) {
    const leave = () => {
      setToken(null);
      location.reload();
    };
    return html`<span class="who">${cluster?.user}${cluster?.isAdministrator ? ", administrator" : ""}${" "}
      <button type="button" class="link" onClick=${leave}>Sign out</button></span>`;
  }
  return html`<span class="who">${labKey() ? "local lab" : cluster ? "authentication is off" : ""}</span>`;
}

/** While no node tells which tables there are, those that were known stay. */
function useCluster(table) {
  const told = useRef(null);
  const partitions = (told.current?.tables ?? []).reduce((sum, each) => sum + each.partitions, 0);
  const { data, error, again } = usePoll("/v1/cluster" + (table ? `?partitions=${encodeURIComponent(table)}` : ""),
    partitions > LARGE_PARTITIONS ? LARGE_POLL_MILLIS : POLL_MILLIS);
  useEffect(() => {
    if (data?.cluster) remember(data);
  }, [data]);
  const before = told.current;
  if (data) told.current = data.cluster || !before ? data : { ...data, tables: before.tables };
  return { cluster: told.current, error, again };
}

function App() {
  const route = useRoute();
  const id = route.path[0] in PAGES ? route.path[0] : "";
  const table = id === "tables" ? route.path[1] : null;
  const { cluster, error, again } = useCluster(table);
  // A rejected or missing token is reported once, by the request for the cluster.
  retain(usePoll(cluster && error?.status !== 401 ? "/v1/cluster/history" : null, HISTORY_POLL_MILLIS).data);
  const { page: Page, name, command } = PAGES[id];
  useEffect(() => {
    document.title = (table ?? name) + " · Gamut";
  }, [table, name]);

  const isShown = (key) => !PAGES[key].isListed || PAGES[key].isListed(cluster);
  return html`<a class="skip vh" href="#main" onClick=${(event) => { event.preventDefault(); document.getElementById("main").focus(); }}>Skip to content</a>
    <header class="top"><${Brand} />
      <nav aria-label="Pages">${Object.keys(PAGES).filter(isShown).map((key) => html`<${Link} key=${key} id=${key} current=${id}>${PAGES[key].name}</${Link}>`)}</nav>
      <${Who} cluster=${cluster} /><${ThemeButton} /></header>
    <main id="main" class=${id === "" || id === "lab" ? "" : "inner"} tabindex="-1">${id === "manual"
      ? html`<${Page} route=${route} />`
      : error?.status === 401
      ? html`<${SignIn} ...${{ error, again }} />`
      : cluster || id === "lab"
        ? html`${error && cluster && id !== "lab" && html`<div class="board stale"><p class="stop" role="alert">${error.message} The data below is from ${clock(cluster.time)}.</p></div>`}
          <${Page} ...${{ cluster, error, route, again }} />`
        : html`<div class="board"><section class="say" aria-live="polite"><h1 class="quiet">${error ? error.message : "Loading…"}</h1></section></div>`}</main>
    <footer>Command-line equivalent: <code>${command(route, cluster)}</code></footer>`;
}

// `gamut lab` gives its key in the address, where it need not stay.
const key = /^#lab=([\w-]+)/.exec(location.hash)?.[1];
if (key) {
  setLabKey(key);
  history.replaceState(null, "", "#/lab");
}
render(html`<${App} />`, document.getElementById("app"));
