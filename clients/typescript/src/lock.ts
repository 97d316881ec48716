import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { abortable } from "./cancellation.js";
import { hasCode, LockLostError, UnavailableError } from "./errors.js";
import { type Cluster, json } from "./retry.js";
import type { CallOptions } from "./values.js";

export interface LockOptions {
  /** The time after which the lock of a failed holder is released. The default is 10,000. */
  leaseMs?: number;
  /** The time to wait for the lock. The default is 60,000. */
  waitMs?: number;
  /** The name that `gamut lock list` shows. The default is the host name and process ID. */
  owner?: string;
  /** Ends the wait and withdraws the claim. It has no effect once the lock is acquired. */
  signal?: AbortSignal;
}

// A renewal guarantees the lock for this part of the lease, from when it was sent.
const GUARANTEED = 7 / 8;
// Nodes limit the wait of one request. Each attempt extends it.
const WAIT_MAX_MS = 240_000;
const LEASE_MIN_MS = 500;
// A failover restarts every lease, so a release must outlast the outage that failed it.
const RELEASE_RETRY_MS = 300_000;
const RELEASE_PAUSE_MS = 500;

export interface LockJson {
  lock: string;
  holders: { owner: string; claim: string }[];
  waiters: LockJson["holders"];
}

/** Lists the locks whose names extend a prefix. */
export async function* listLocks(
  cluster: Cluster,
  prefix: string,
  signal?: AbortSignal,
): AsyncGenerator<LockJson> {
  for (let after: string | undefined = prefix; after !== undefined;) {
    const path = after ? `/v1/locks?after=${encodeURIComponent(after)}` : "/v1/locks";
    const page: { locks: LockJson[]; after?: string } = json(
      await cluster.send({ method: "GET", path, headers: {}, signal }),
    );
    for (const each of page.locks) {
      if (!each.lock.startsWith(prefix)) return;
      yield each;
    }
    after = page.after;
  }
}

/** A held distributed lock, which is renewed in the background until it is released or lost. */
export class Lock {
  private readonly path: string;
  private readonly query: string = "";
  private readonly leaseMs: number;
  private readonly lost = new AbortController();
  private readonly released = new AbortController();
  private releasing?: Promise<void>;
  private claim = "";
  private validUntil = 0;
  private fencingToken: number | bigint = 0;

  /** @internal */
  constructor(
    readonly name: string,
    private readonly cluster: Cluster,
    private readonly options: LockOptions,
  ) {
    this.path = `/v1/locks/${encodeURIComponent(name)}`;
    // Proxies remove dot segments from a path, and nodes reject "..".
    if (/^\.$|(^|\/)\.\.(\/|$)/.test(name)) {
      this.path = `/v1/locks/${Buffer.from(name).toString("base64url")}`;
      this.query = "?encoding=base64url";
    }
    this.leaseMs = options.leaseMs ?? 10_000;
  }

  /** The fencing token, which is higher than that of every earlier holder. */
  get token(): number | bigint {
    return this.fencingToken;
  }

  /** Whether the lease is still certain. Use `fencedBy` to protect writes. */
  get isHeld(): boolean {
    return !this.released.signal.aborted && performance.now() < this.validUntil;
  }

  /** Aborts with a LockLostError when the lock is lost. */
  get signal(): AbortSignal {
    return this.lost.signal;
  }

  /**
   * Releases the lock. If the cluster is unreachable or the signal aborts, the release continues in
   * the background.
   */
  async release(options?: CallOptions): Promise<void> {
    this.released.abort();
    const releasing = (this.releasing ??= this.abandon());
    await abortable(
      releasing.then(() => this.cluster.locks.delete(this)),
      options?.signal,
    );
  }

  /**
   * Signals the loss of the lock and then releases it, because the client is closed.
   * @internal
   */
  async revoke(): Promise<void> {
    this.validUntil = 0;
    if (!this.released.signal.aborted) this.lost.abort(this.lostError());
    await this.release();
  }

  /** @internal */
  async acquire(): Promise<this> {
    this.options.signal?.throwIfAborted();
    this.cluster.checkOpen();
    this.cluster.locks.add(this);
    try {
      return await this.waitForClaim();
    } catch (error) {
      const wasNeverQueued = hasCode(error, "lock_held") && this.options.waitMs === 0;
      if (wasNeverQueued) this.cluster.locks.delete(this);
      else await this.release();
      if (this.options.signal?.aborted) {
        // The release may have overtaken the cancelled request for the lock.
        const delayMs = Math.min(this.leaseMs, this.cluster.attemptTimeoutMs);
        setTimeout(() => void this.abandon(), delayMs).unref();
      }
      throw error;
    }
  }

  private async waitForClaim(): Promise<this> {
    const waitUntil = performance.now() + (this.options.waitMs ?? 60_000);
    do {
      this.claim = randomBytes(16).toString("hex");
      const waiting = new AbortController();
      if (this.options.waitMs !== 0) this.keepPlace(waiting.signal).catch(() => undefined);
      try {
        await this.request(waitUntil).finally(() => waiting.abort());
      } catch (error) {
        const isWaiting = hasCode(error, "lock_held") && performance.now() + 10 < waitUntil;
        if (!hasCode(error, "claim_gone") && !isWaiting) throw error;
        if (isWaiting) await this.abandon(); // A node keeps a claim whose request was repeated.
      }
      if (this.isHeld) {
        void this.keep();
        return this;
      }
    } while (performance.now() < waitUntil + this.cluster.timeoutMs);
    throw new UnavailableError(`the lease of lock ${this.name} expired`, "unavailable");
  }

  /** @internal */
  lostError(): LockLostError {
    const message = `the lease of lock ${this.name} ended, so another client may have held it`;
    return new LockLostError(message, "claim_gone");
  }

  private async request(waitUntil: number): Promise<void> {
    const owner = this.options.owner ?? `${hostname()}/${process.pid}`;
    const { signal } = this.options;
    let sentAt = 0;
    const response = await this.cluster.send({
      method: "POST",
      path: this.path + this.query,
      headers: {},
      waitUntil,
      signal,
      probe: () => this.extend(this.cluster.timeoutMs, signal),
      prepare: (request) => {
        sentAt = performance.now();
        const waitMillis = Math.max(0, Math.floor(Math.min(waitUntil - sentAt, WAIT_MAX_MS)));
        request.body = JSON.stringify({
          claim: this.claim,
          owner,
          leaseMillis: this.leaseMs,
          waitMillis,
        });
      },
    });
    const held = json<{ fencingToken: number | bigint; validMillis: number }>(response);
    this.fencingToken = held.fencingToken;
    // The response may have been delayed, so its validity counts from the request.
    const validUntil = sentAt + held.validMillis;
    const isShort = validUntil - performance.now() < this.leaseMs / 2;
    this.validUntil = isShort ? await this.extend(this.leaseMs * GUARANTEED, signal) : validUntil;
  }

  /** Keeps the claim in the queue, in case the node that waits for it is frozen. */
  private async keepPlace(signal: AbortSignal): Promise<never> {
    for (;;) {
      await sleep(Math.max(this.leaseMs, LEASE_MIN_MS) / 4, undefined, { signal, ref: false });
      // A claim that still waits is renewed, with `lock_held`.
      await this.extend(this.leaseMs, signal).catch(() => undefined);
    }
  }

  private async extend(timeoutMs: number, signal?: AbortSignal): Promise<number> {
    let sentAt = 0;
    await this.cluster.send({
      method: "PUT",
      path: `${this.path}/${this.claim}${this.query}`,
      headers: {},
      timeoutMs,
      isStrict: true,
      attemptTimeoutMs: Math.min(this.leaseMs / 8, this.cluster.attemptTimeoutMs),
      signal,
      prepare: () => (sentAt = performance.now()),
    });
    return sentAt + this.leaseMs * GUARANTEED;
  }

  private async keep(): Promise<void> {
    const { signal } = this.released;
    try {
      while (this.isHeld) {
        const pause = this.validUntil - performance.now() - (this.leaseMs * 5) / 8;
        await sleep(Math.max(0, pause), undefined, { signal, ref: false });
        if (!this.isHeld) break;
        const validUntil = await this.extend(this.validUntil - performance.now(), signal);
        // A lock that was reported as lost stays lost.
        if (this.isHeld) this.validUntil = validUntil;
      }
    } catch {
      this.validUntil = 0;
    }
    if (signal.aborted) return;
    this.cluster.locks.delete(this);
    this.lost.abort(this.lostError());
  }

  private async abandon(): Promise<void> {
    this.validUntil = 0;
    const path = `${this.path}/${this.claim}${this.query}`;
    if (await this.tryRelease(path, true)) return;
    const deadline = performance.now() + RELEASE_RETRY_MS;
    // The process can exit during each pause.
    const pause = () => sleep(RELEASE_PAUSE_MS, undefined, { ref: false });
    const retry = async () => {
      while (performance.now() < deadline && !(await this.tryRelease(path, false))) await pause();
    };
    void pause().then(() => this.cluster.releaseRetries.run(retry));
  }

  /** Returns false if the release failed and a retry may succeed. */
  private tryRelease(path: string, outlastsClose: boolean): Promise<boolean> {
    const timeoutMs = Math.min(this.leaseMs, this.cluster.timeoutMs);
    return this.cluster
      .send({ method: "DELETE", path, headers: {}, timeoutMs, isRelease: outlastsClose })
      .then(() => true)
      .catch((error: unknown) => !(error instanceof UnavailableError));
  }
}
