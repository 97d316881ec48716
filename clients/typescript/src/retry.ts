// Failover and exactly-once retries.
import { abortable, onAbort, sleep } from "./cancellation.js";
import {
  afterAbort,
  afterLostAttempt,
  type ErrorDetails,
  fromJson,
  type GamutError,
  isClientIdExpired,
  isRetryable,
  RejectedError,
  UnavailableError,
  UnknownOutcomeError,
} from "./errors.js";
import type { Address, Attempt, ConnectOptions, NoResponse, Pool } from "./http.js";
import { checkJsonOptions, type JsonOptions, parse } from "./json.js";
import { type Logger, safeLogger } from "./log.js";
import { Nodes, Round } from "./nodes.js";
import { type Response, retryAfterMs } from "./response.js";
import { Semaphore } from "./semaphore.js";
import { Site } from "./site.js";

const CLIENT_ID_MS = 3_600_000;
// Partitions keep every outcome after the lowest unfinished write, so a stuck write ends the ID.
const SPREAD_RENEWED = 16_384;
// Further writes wait for the next ID. This is half of what a partition keeps for one client.
const SPREAD_MAX = 32_768;
const POLL_MS = 5;
const ROUND_TRIPS_PER_GET = 5;
// A commit with ranges or index rows prepares several times, all within one attempt.
const ROUND_TRIPS_PER_ATTEMPT = 20;
const ROUND_TRIPS_PER_CALL = 20;
const NO_CLIENT_ID = "writes need a client ID, and no node granted one";
// A pause between attempts notices within this time that the client was closed.
const PAUSE_SLICE_MS = 500;
// The time for a node's own timeout response to arrive.
const GRACE_MS = 250;
// A node that has not responded for this long when its caller gives up may be frozen.
const SLOW_MS = 50;
// A node that delays its response on purpose cannot be told from a frozen one, so no attempt waits
// much longer than this.
export const SILENCE_MS = 5_000;
// A node releases a claim at the end of its wait, which must not coincide with the next attempt.
const LAST_WAIT_MS = SILENCE_MS + 2_000;
// A replaced token is invalid a moment before its file is written.
const RELOAD_PAUSES_MS = [0, 250, 500, 750];
// Each call in progress occupies a connection. Further calls wait.
const CALLS_MAX = 128;
const PING: Attempt = { method: "GET", path: "/livez", headers: {} };

type NodeResult = [node: number, result: Response | NoResponse];

export class Session {
  /** Session tokens cannot be merged, so the calls of a session run one at a time. */
  readonly turn = new Semaphore(1);

  constructor(public token: string) {}
}

export interface Request extends Attempt {
  session?: Session;
  isWrite?: boolean;
  /** Whether a write ends at its first unknown outcome, instead of being retried. */
  isOnce?: boolean;
  /** The code of an error whose response is returned like a successful one. */
  acceptedCode?: string;
  /** Whether status 202 is a success. For any other request, only a proxy returns it. */
  startsJob?: boolean;
  /** Whether the request releases a lock, which a closed client still does. */
  isRelease?: boolean;
  timeoutMs?: number;
  attemptTimeoutMs?: number;
  /** The time until which the node may deliberately delay its response. */
  waitUntil?: number;
  /** Finds a responsive node, after a wait was interrupted because its node may be frozen. */
  probe?: () => Promise<unknown>;
  /** Whether the call ends at its timeout, without waiting for a node's own timeout response. */
  isStrict?: boolean;
  /** Updates the request before each attempt. */
  prepare?: (request: Request) => void;
  /** Finds failures in a successful response, given whether an earlier response was lost. */
  check?: (response: Response, isLost: boolean) => GamutError | undefined;
}

/** A client ID, and the numbers of its writes that may still be retried, in ascending order. */
interface ClientId {
  text: string;
  /** By the wall clock, which also advances while the machine is suspended. */
  requestedAt: number;
  /** When the next ID was last requested, by the monotonic clock. */
  renewedAt: number;
  next: number;
  unfinished: Set<number>;
}

function lowestUnfinished({ unfinished, next }: ClientId): number {
  const [lowest = next] = unfinished;
  return lowest;
}

function spread(id: ClientId): number {
  return id.next - lowestUnfinished(id);
}

export function backoff(failures: number): number {
  return (0.5 + Math.random() / 2) * Math.min(500, 5 * 2 ** failures);
}

export function json<T>(response: Response, format?: JsonOptions): T {
  return parse<T>(response.body.toString(), format);
}

/** The state that the operations of one client share. */
export class Cluster {
  private readonly givenTimeoutMs: number | undefined;
  readonly attemptTimeoutMs: number;
  readonly format: JsonOptions;
  readonly log: Logger;
  readonly strictTransactions: boolean;
  /** For each running consumer, a function that stops it, and makes it fail with the error. */
  readonly consumers = new Set<(error?: Error) => Promise<void>>();
  /** The locks that are held or awaited. */
  readonly locks = new Set<{ revoke(): Promise<void> }>();
  /** Failed lock releases are retried one at a time. */
  readonly releaseRetries = new Semaphore(1);
  private readonly calls = new Semaphore(CALLS_MAX);
  private readonly nodes: Nodes;
  private readonly site = new Site();
  private id?: ClientId;
  private roundTripMs = 0;
  private granting?: Promise<ClientId>;
  private isClosed = false;

  constructor(
    private readonly pool: Pool,
    options: ConnectOptions,
  ) {
    this.givenTimeoutMs = options.timeoutMs;
    this.attemptTimeoutMs = options.attemptTimeoutMs ?? 2_000;
    if (!(this.timeoutMs > 0 && this.timeoutMs <= 300_000 && this.attemptTimeoutMs > 0)) {
      throw new RangeError("timeouts must be positive and at most 300,000 ms");
    }
    this.format = checkJsonOptions(options);
    this.strictTransactions = options.strictTransactions ?? false;
    this.log = safeLogger(options.logger);
    this.nodes = new Nodes(pool.addresses.length);
  }

  /** The time for a call. The default grows with the distance between the nodes. */
  get timeoutMs(): number {
    return this.givenTimeoutMs ?? 10_000 + ROUND_TRIPS_PER_CALL * this.roundTripMs;
  }

  /** Throws if the client is closed. `isLost` is whether a write may have been applied. */
  checkOpen(isLost = false): void {
    if (this.isClosed) throw final(closedError(), isLost);
  }

  /** Sends a request without an operation ID, in the turn of its session. */
  read(request: Request): Promise<Response> {
    return this.inTurn(request, () => this.send(request));
  }

  /** Sends a write of `count` items with an operation ID, so that it is applied once. */
  write(request: Request, count = 1): Promise<Response> {
    return this.inTurn(request, async () => {
      const start = performance.now();
      const [id, first] = await this.number(count, start + this.timeoutMs, request.signal);
      const { headers } = request;
      headers["gamut-operation-id"] = `${id.text}.${first}`;
      request.prepare = () => (headers["gamut-lowest-unfinished"] = String(lowestUnfinished(id)));
      request.isWrite = true;
      this.site.confine(request);
      try {
        return await this.send(request, start);
      } catch (error) {
        if (isClientIdExpired(error) && this.id === id) this.id = undefined; // A clock has jumped.
        throw error;
      } finally {
        id.unfinished.delete(first);
      }
    });
  }

  private inTurn({ session, signal }: Request, call: () => Promise<Response>): Promise<Response> {
    const run = () => this.calls.run(call, signal);
    return session ? session.turn.run(run, signal) : run();
  }

  /** Waits for a client ID with room, and returns it with the first of `count` numbers. */
  private async number(
    count: number,
    deadline: number,
    signal?: AbortSignal,
  ): Promise<[ClientId, number]> {
    for (;;) {
      signal?.throwIfAborted();
      this.checkOpen();
      const id = this.usableId() ?? (await abortable(this.grant(), signal));
      const isFull = spread(id) >= SPREAD_MAX;
      const isDue = spread(id) > SPREAD_RENEWED || Date.now() > id.requestedAt + CLIENT_ID_MS / 2;
      if (isDue && performance.now() >= id.renewedAt + (isFull ? 1_000 : 30_000)) {
        id.renewedAt = performance.now();
        // If this fails, leaderless tables remain writable with the current ID.
        this.grant().catch(() => undefined);
      }
      if (!isFull) {
        const first = id.next;
        id.next += count;
        id.unfinished.add(first);
        return [id, first];
      }
      if (performance.now() >= deadline) {
        const message = "not sent: too many writes are unfinished, and no new client ID arrived";
        throw new UnavailableError(message, "unavailable");
      }
      await sleep(POLL_MS);
    }
  }

  private usableId(): ClientId | undefined {
    return this.id && Date.now() < this.id.requestedAt + CLIENT_ID_MS * 0.9 ? this.id : undefined;
  }

  private grant(): Promise<ClientId> {
    const requestedAt = Date.now();
    const path = `/v1/clients?lifetimeMillis=${CLIENT_ID_MS}`;
    this.granting ??= this.send({ method: "POST", path, headers: {} })
      .then((response) => {
        const text = json<{ client: string }>(response).client;
        const unfinished = new Set<number>();
        return (this.id = { text, requestedAt, renewedAt: -Infinity, next: 1, unfinished });
      })
      .catch((error: unknown) => {
        if (!(error instanceof UnavailableError)) throw error;
        const message = `not sent: ${error.message} (${NO_CLIENT_ID})`;
        throw new UnavailableError(message, error.code, error.details);
      })
      .finally(() => (this.granting = undefined));
    return this.granting;
  }

  /** Sends a request to one node after another until it has a conclusive response. */
  async send(request: Request, start = performance.now()): Promise<Response> {
    const { addresses } = this.pool;
    const waitEnd = Math.max(start, request.waitUntil ?? 0);
    let [now, node, isLost, failures] = [performance.now(), this.nodes.preferred, false, 0];
    let deadline = Math.max(now + 1, waitEnd + (request.timeoutMs ?? this.timeoutMs));
    let limit = request.attemptTimeoutMs ?? this.attemptTimeoutMs;
    // When the first attempt was sent that may have been applied, also in part.
    let effectiveAt: number | undefined;
    // The node of that attempt, if its connection broke. It may still accept the site token.
    let origin: number | undefined;
    const reloadPauses = this.pool.hasCredentials ? [...RELOAD_PAUSES_MS] : [];
    const untrusted = new Set<number>();
    const round = new Round(addresses.length);
    const roundTrips = request.method === "GET" ? ROUND_TRIPS_PER_GET : ROUND_TRIPS_PER_ATTEMPT;
    for (;;) {
      checkSignal(request, isLost);
      if (!request.isRelease) this.checkOpen(isLost);
      const address = addresses[node] as Address;
      const distance = request.attemptTimeoutMs ? 0 : roundTrips * this.roundTripMs;
      const budget = Math.min(limit + distance, deadline - now);
      const wait = Math.max(0, (request.waitUntil ?? 0) - now);
      prepare(request, budget, now - (effectiveAt ?? now));
      const probe = wait > LAST_WAIT_MS ? request.probe : undefined;
      let timeout = probe ? SILENCE_MS : wait + budget + GRACE_MS;
      if (request.isStrict) timeout = Math.min(timeout, deadline - now);
      const mayBeFrozen = this.nodes.mayBeFrozen(node);
      const targets = mayBeFrozen ? round.candidates(node) : [node];
      const isPing = targets.length > 1 || (mayBeFrozen && request.isWrite === true && !isLost);
      const [responder, result]: NodeResult = isPing
        ? await this.ping(targets, timeout, request.signal)
        : [node, await this.pool.send(address, request, timeout)];
      node = responder;
      // The response to a write is used even if it arrives together with the abort.
      if (request.signal?.aborted && (isPing || !request.isWrite || "cause" in result)) {
        const isSlow = performance.now() - now >= wait + SLOW_MS;
        if (isSlow && this.nodes.preferred === node) this.nodes.leave(node, true);
        const wasSent = !isPing && "cause" in result && result.wasSent;
        checkSignal(request, isLost || (wasSent && request.isWrite === true));
      }
      if (!request.isWrite && !request.isRelease) this.checkOpen();
      if ("headers" in result) {
        this.nodes.responded(node);
        this.roundTripMs = Number(result.headers["gamut-round-trip-millis"]) || this.roundTripMs;
      }
      deadline = Math.max(deadline, waitEnd + (request.timeoutMs ?? this.timeoutMs));
      const isMisplaced = !isPing && "headers" in result && this.site.record(request, result);
      if (isMisplaced && origin !== undefined) [node, origin] = [origin, undefined];
      else if (isMisplaced) delete request.headers["gamut-site-token"];
      if (isMisplaced || (isPing && "headers" in result)) {
        if (targets.length > 1) this.nodes.preferred = node;
        if ((now = performance.now()) < deadline) continue;
        throw final(new UnavailableError("timed out", "unavailable"), isLost);
      }
      const outcome = isPing ? { ...result, wasSent: false } : result;
      const error = failure(request, address, outcome, isLost);
      if (error === undefined || error.code === request.acceptedCode) return result as Response;
      this.log.debug(`${request.method} to ${address.authority} failed: ${error.code}`);
      if (request.isOnce && error instanceof UnknownOutcomeError) throw error;
      const isTimedOut = "cause" in result && performance.now() - now >= timeout * 0.9;
      if (probe && isTimedOut) {
        await probe().catch(() => undefined);
        [node, now] = [this.nodes.preferred, performance.now()];
        if (now >= deadline) throw final(error, isLost);
        continue;
      }
      if (isTimedOut && result.wasSent) this.pool.closeIdle(); // They may be dead too.
      isLost ||= request.isWrite === true && error instanceof UnknownOutcomeError;
      if (isLost && effectiveAt === undefined && "cause" in result && !isTimedOut) origin = node;
      if (isLost || ("status" in result && result.status === 200)) effectiveAt ??= now;
      failures++;
      round.failed(targets, isTimedOut);
      let pause = failures < addresses.length ? 0 : backoff(failures);
      if ("status" in result && result.status === 429) {
        pause += retryAfterMs(result) * (0.5 + Math.random() / 2);
      } else if ("status" in result && result.status === 503 && pause > 0 && !error.details.code) {
        // A proxy's estimate of an outage must leave time for another attempt.
        pause += Math.min(retryAfterMs(result), (deadline - performance.now()) / 2);
      }
      if ("cause" in result && result.isUntrusted) untrusted.add(node);
      if (untrusted.size === addresses.length) {
        throw final(
          new RejectedError(`${error.message}; check ca.crt`, "untrusted_certificate"),
          isLost,
        );
      }
      const reloadPause = error.code === "unauthenticated" ? reloadPauses.shift() : undefined;
      if (reloadPause !== undefined) pause = reloadPause;
      else if (!isRetryable(error) || (request.isWrite && isClientIdExpired(error)))
        throw final(error, isLost);
      node = this.nodes.leave(node, "cause" in result);
      if (performance.now() + pause >= deadline) throw final(error, isLost);
      if (performance.now() - now >= wait + budget * 0.9) limit *= 2;
      do
        await sleep(Math.min(pause, PAUSE_SLICE_MS), request.signal).catch(() =>
          checkSignal(request, isLost),
        );
      while ((pause -= PAUSE_SLICE_MS) > 0 && !this.isClosed);
      if (reloadPause !== undefined) this.pool.refreshCredentials();
      now = performance.now();
      if (now >= deadline) throw final(error, isLost);
    }
  }

  /** Returns the node that responds first, or else the first node and its failure. */
  private async ping(
    nodes: number[],
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<NodeResult> {
    const pending = new Set<AbortController>();
    const abort = () => {
      for (const each of pending) each.abort();
    };
    const forget = onAbort(signal, abort);
    const pings = nodes.map(async (node): Promise<NodeResult> => {
      const [address, controller] = [this.pool.addresses[node] as Address, new AbortController()];
      pending.add(controller);
      const attempt = { ...PING, signal: controller.signal };
      const result = await this.pool.send(address, attempt, timeoutMs);
      pending.delete(controller);
      if ("headers" in result) abort();
      return [node, result];
    });
    const all = await Promise.all(pings).finally(forget);
    return all.find(([, result]) => "headers" in result) ?? (all[0] as NodeResult);
  }

  async stopConsumers(error?: Error): Promise<void> {
    await Promise.all([...this.consumers].map((stop) => stop(error)));
  }

  async close(): Promise<void> {
    // Consumers need the client to save their positions.
    while (this.consumers.size > 0) await this.stopConsumers(closedError());
    this.isClosed = true;
    await Promise.all([...this.locks].map((lock) => lock.revoke()));
    this.pool.close();
  }
}

function closedError(): GamutError {
  return new RejectedError("the client is closed", "unavailable");
}

function checkSignal({ signal }: Request, isLost: boolean): void {
  if (signal?.aborted) throw isLost ? afterAbort(signal.reason) : signal.reason;
}

function prepare(request: Request, budgetMs: number, ageMs: number): void {
  const { headers, session } = request;
  request.prepare?.(request);
  headers["gamut-timeout-millis"] = String(Math.ceil(budgetMs));
  if ("gamut-operation-id" in headers)
    headers["gamut-attempt-age-millis"] = String(Math.ceil(ageMs));
  if (session) headers["gamut-session"] = session.token;
}

function failure(
  request: Request,
  address: Address,
  result: Response | NoResponse,
  isLost: boolean,
): GamutError | undefined {
  if ("cause" in result) {
    const cause = result.cause.message || (result.cause as NodeJS.ErrnoException).code;
    const hint = cause?.startsWith("Parse Error") ? "; check that it is a node's HTTP port" : "";
    const message = `no response from ${address.authority}: ${cause}${hint}`;
    return result.wasSent
      ? new UnknownOutcomeError(message, "unknown_outcome")
      : new UnavailableError(message, "unavailable");
  }
  if (request.session)
    request.session.token = result.headers["gamut-session"] ?? request.session.token;
  if (
    result.status === 200 ||
    result.status === 300 ||
    (result.status === 202 && request.startsJob)
  ) {
    if (result.mediaType !== "text/html")
      return ignoredParameters(request, address, result) ?? request.check?.(result, isLost);
    const message = `${address.authority} returned a web page; check the address and proxy`;
    return new UnknownOutcomeError(message, "unknown_outcome");
  }
  try {
    const error = json<ErrorDetails>(result);
    if (error.outcome === "refused" || error.outcome === "unknown") return fromJson(error);
  } catch {
    // The response is from a proxy or another program.
  }
  const message = `${address.authority} returned HTTP status ${result.status}`;
  return result.status >= 500 || [408, 421, 429].includes(result.status)
    ? new UnknownOutcomeError(message, "unknown_outcome")
    : new RejectedError(`${message}; check that it is a node's HTTP port`, "invalid_request");
}

/** Rejects the result of a node that lacks an option. A proxy may add parameters of its own. */
function ignoredParameters(
  request: Request,
  address: Address,
  response: Response,
): GamutError | undefined {
  const header = response.headers["gamut-ignored-parameters"];
  if (header === undefined) return undefined;
  const sent = new URLSearchParams(request.path.split("?")[1]);
  const ignored = header.split(/[\s,]+/).filter((name) => sent.has(name));
  const isTruncated = header.endsWith("...");
  if (ignored.length === 0 && !isTruncated) return undefined;
  const message = `${address.authority} does not support the parameters ${header}; upgrade it`;
  return new RejectedError(message, "invalid_request");
}

function final(error: GamutError, isLost: boolean): GamutError {
  if (isLost) return afterLostAttempt(error);
  return error instanceof UnknownOutcomeError
    ? new UnavailableError(error.message, "unavailable")
    : error;
}
