/**
 * An empty database for tests with node:test, Jest or Vitest. Import it from `gamutdb/testing`.
 * @module
 */
import { execFile, spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { Client } from "./client.js";
import { type ConnectOptions, Pool } from "./http.js";
import { listLocks } from "./lock.js";
import { Cluster, json } from "./retry.js";

// Below the ports that operating systems assign to outgoing connections.
const [PORT_MIN, PORT_MAX] = [10_000, 32_000];
// The native, HTTP and Redis ports of a node, relative to the first.
const PORT_OFFSETS = [0, 1, 10];
const PORT_SPACING = 20;

/**
 * A database on a temporary node, which `gamut` on the PATH or `$GAMUT_COMMAND` starts.
 *
 * ```ts
 * const gamut = new TestDatabase();
 * beforeAll(() => gamut.start(), 120_000);
 * afterEach(() => gamut.reset());
 * afterAll(() => gamut.stop());
 * ```
 *
 * `$GAMUT_TEST_PORT` selects the node's native port. If `$GAMUT_TEST_ADDRESS` is set, the cluster
 * with that HTTP address is used instead, and must be empty. With either variable, the test files
 * must run one at a time.
 */
export class TestDatabase {
  private running?: { address: string; cluster: Cluster; db: Client };
  private node?: LocalNode;

  /** @param options the options of {@link db} */
  constructor(private readonly options: ConnectOptions = {}) {}

  /** A client that remains open until `stop`. */
  get db(): Client {
    return this.started().db;
  }

  /** The HTTP address, for an application that creates its own client. */
  get address(): string {
    return this.started().address;
  }

  /** Starts the node, which takes several seconds. */
  async start(): Promise<void> {
    if (this.running ?? this.node) throw new Error("the test database is already started");
    let cluster: Cluster | undefined;
    try {
      const address = process.env.GAMUT_TEST_ADDRESS || (await (this.node = new LocalNode()).up());
      cluster = new Cluster(new Pool(address, this.options), this.options);
      if ((await contents(cluster)).length > 0) {
        throw new Error(
          `the cluster at ${address} has tables, feature flags or locks, which the tests would` +
            " delete; set GAMUT_TEST_ADDRESS to an empty cluster, or unset it",
        );
      }
      this.running = { address, cluster, db: new Client(cluster) };
    } catch (error) {
      await cluster?.close();
      await this.stop();
      throw error;
    }
  }

  /** Stops the consumers of {@link db}, and removes all tables, feature flags and locks. */
  async reset(): Promise<void> {
    const { cluster } = this.started();
    await cluster.stopConsumers();
    await Promise.all([...cluster.locks].map((lock) => lock.revoke()));
    const remove = ([path, acceptedCode]: Removal) =>
      cluster.send({ method: "DELETE", path, headers: {}, acceptedCode });
    await Promise.all((await contents(cluster)).map(remove));
  }

  /** Stops the node and deletes its data. The cluster at `$GAMUT_TEST_ADDRESS` is only reset. */
  async stop(): Promise<void> {
    const { running, node } = this;
    try {
      if (running && !node) await this.reset();
    } finally {
      this.running = this.node = undefined;
      await running?.cluster.close();
      node?.down();
    }
  }

  private started(): { address: string; cluster: Cluster; db: Client } {
    if (this.running) return this.running;
    throw new Error("the test database is not running; await start() before the tests");
  }
}

/** The path of something to delete, and the error code if it has been deleted already. */
type Removal = [path: string, missingCode: string];

async function contents(cluster: Cluster): Promise<Removal[]> {
  const all: Removal[] = [];
  for (const kind of ["table", "flag"]) {
    const path = `/v1/${kind}s`;
    const list = json<Record<string, { name: string }[]>>(
      await cluster.send({ method: "GET", path, headers: {} }),
    );
    for (const { name } of list[`${kind}s`] ?? []) {
      all.push([`${path}/${encodeURIComponent(name)}`, `no_such_${kind}`]);
    }
  }
  for await (const { lock, holders, waiters } of listLocks(cluster, "")) {
    const path = `/v1/locks/${Buffer.from(lock).toString("base64url")}`;
    for (const { claim } of [...waiters, ...holders]) {
      all.push([`${path}/${claim}?encoding=base64url`, "claim_gone"]);
    }
  }
  return all;
}

class LocalNode {
  private readonly command = process.env.GAMUT_COMMAND || "gamut";
  private readonly env = { ...process.env, GAMUT_SKIP_TRAINING: "1" };
  private readonly data = mkdtempSync(join(tmpdir(), "gamut-test-"));

  /** Returns the HTTP address. */
  async up(): Promise<string> {
    const port = await nodePort();
    const options = ["--nodes", "1", "--port", String(port), "--data", this.data];
    process.once("exit", this.down);
    try {
      await promisify(execFile)(this.command, ["local", "up", ...options], { env: this.env });
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code !== "ENOENT") throw cause;
      const remedy = "add gamut to the PATH, or set GAMUT_COMMAND to its path";
      throw new Error(`cannot run ${this.command}; ${remedy}`, { cause });
    }
    return `127.0.0.1:${port + 1}`;
  }

  /** This is synchronous, so that it also works while the process exits. */
  readonly down = (): void => {
    process.removeListener("exit", this.down);
    spawnSync(this.command, ["local", "down", "--data", this.data], { env: this.env });
    rmSync(this.data, { recursive: true, force: true });
  };
}

/** Returns a native port whose HTTP and Redis ports are free too. */
async function nodePort(): Promise<number> {
  const given = process.env.GAMUT_TEST_PORT;
  if (given) {
    if (/^\d+$/.test(given)) return Number(given);
    throw new Error(`GAMUT_TEST_PORT must be a number, not ${given}`);
  }
  const isFree = (port: number) =>
    new Promise<boolean>((resolve) => {
      const server = createServer().once("error", () => resolve(false));
      server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
    });
  for (let attempt = 0; attempt < 100; attempt++) {
    const first = randomInt(PORT_MIN / PORT_SPACING, PORT_MAX / PORT_SPACING) * PORT_SPACING;
    const ports = PORT_OFFSETS.map((offset) => first + offset);
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return first;
  }
  throw new Error("cannot find a free port on 127.0.0.1; set GAMUT_TEST_PORT");
}
