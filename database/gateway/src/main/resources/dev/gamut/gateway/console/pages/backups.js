import { html } from "../vendor/preact.js";
import { Steps, Verdict } from "../parts.js";
import { length, quoted } from "../text.js";

/** Made daily, a backup is never much older than a day. */
const OLD_MILLIS = 26 * 3_600_000;

export function Backups({ cluster }) {
  const last = lastOf(cluster);
  const schedule = cluster.backupSchedule;
  const location = schedule?.location ?? last?.location;
  const folder = location ? quoted(location) : "/backups/gamut";
  return html`<div class="board"><${Verdict} ...${schedule ? scheduleVerdict(schedule, folder) : verdictOf(last, folder)} /></div>
    <div class="sheet two"><section><h2>Maintain backups</h2><p>Backups store only changed data, but each one can be restored on its own.</p><${Steps} steps=${care(folder, schedule)} isLoose /></section>
      <section><h2>Restore data</h2><p>By default, a restore creates a new table and leaves existing tables unchanged.</p><${Steps} steps=${restoring(folder, cluster.tables, schedule)} isLoose /></section></div>`;
}

function lastOf({ lastBackup }) {
  const at = lastBackup?.time;
  if (!at) return null;
  let { location } = lastBackup;
  try {
    location = JSON.parse(location);
  } catch {
    // It is no text in JSON, but a plain one.
  }
  return { at, location, age: Date.now() - new Date(at) };
}

function verdictOf(last, folder) {
  const why = "Replication does not protect against accidental deletion or the loss of the whole cluster.";
  const now = { title: "Back up all tables", text: "Tables stay online during a backup.", command: `gamut backup create ${folder}` };
  if (!last) return { first: "No backups yet.", kind: "wait", lead: why, steps: [now] };
  return {
    first: `The last backup is ${length(last.age)} old.`,
    second: last.age > OLD_MILLIS && "A new backup is due.",
    kind: "wait",
    lead: html`Created ${new Date(last.at).toLocaleString("en-GB", { dateStyle: "full", timeStyle: "short" })}${last.location && html`, in <code>${last.location}</code>`}. ${why}`,
    steps: [now],
  };
}

const CONDITIONS = { starting: "The first scheduled backup is running.", ok: "Scheduled backups are up to date.", lagging: "Scheduled backups are behind.", failing: "Scheduled backups are failing." };
const when = (time) => (time ? new Date(time).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "long" }) : "none yet");

function scheduleVerdict(schedule, folder) {
  const steps = [{ title: "List the backups and recoverable time ranges", command: `gamut backup list ${folder}` }];
  if (schedule.lastGapTo) steps.unshift({ title: "The last gap in the archive", text: `From ${when(schedule.lastGapFrom)} to ${when(schedule.lastGapTo)}.` });
  if (schedule.error) steps.unshift({ title: `Correct the error that ${schedule.node} reports`, text: schedule.error, command: "gamut backup schedule show" });
  return {
    first: CONDITIONS[schedule.state],
    second: schedule.lastRestorePoint && `The last restore point is ${length(schedule.lagMillis)} old.`,
    kind: "wait",
    lead: html`Every ${length(schedule.everyMillis)} to <code>${schedule.location}</code>, ${schedule.keyFile ? "encrypted" : "not encrypted"}. Last backup: ${when(schedule.lastBackup)}.`,
    steps,
  };
}

const care = (folder, schedule) => [
  { title: "Verify the backups", text: "Reads every file, restores the latest backup on this machine, and compares every item. Run it weekly.", command: `gamut backup check ${folder} --trial` },
  schedule
    ? { title: "Show the schedule", command: "gamut backup schedule show" }
    : { title: "Schedule backups", text: "The cluster takes a backup every day and a restore point every 10 seconds.", command: `gamut backup schedule set --to ${folder} --every 24h --keep 30d --continuous` },
  { title: "List the backups", command: `gamut backup list ${folder}` },
];

function restoring(folder, tables, schedule) {
  const table = tables.find((each) => !each.name.startsWith("gamut."))?.name ?? "stock";
  return [
    { title: "Restore a table", text: "The restored table gets a new name. To replace the current table, use --replace instead of --as.", command: `gamut restore ${folder} ${quoted(table)} --as ${quoted(`${table}-before`)}` },
    schedule?.continuous
      ? { title: "Restore to a point in time", text: "The time can also be absolute, such as '2026-12-26 14:02'.", command: `gamut restore ${folder} ${quoted(table)} --as ${quoted(`${table}-before`)} --at '10 minutes ago'` }
      : { title: "Restore from an earlier backup", text: "Select the backup by a prefix of its ID.", command: `gamut restore ${folder} ${quoted(table)} --as ${quoted(`${table}-before`)} --backup-id ${new Date(Date.now() - 86_400_000).toISOString().slice(0, 10)}` },
    { title: "Restore a whole cluster", text: "Restores all tables, users and flags into an empty cluster.", command: `gamut restore ${folder} --cluster` },
  ];
}
