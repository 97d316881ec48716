// Failover and exactly-once retries.
import { setTimeout as sleep } from "node:timers/promises";
import {
  afterLostAttempt,
  type ErrorDetails,
  fromJson,
  type GamutError,
  isRetryable,
  RejectedError,
  UnavailableError,
  UnknownOutcomeError,
} from "./errors.js";
import type { Address, Attempt, ConnectOptions, NoResponse, Pool, Response } from "./http.js";
import { parse } from "./json.js";
import { Semaphore } from "./semaphore.js";

const CLIENT_ID_MS = 3_600_000;
// Partitions keep every outcome after the lowest unfinished write, so a stuck write ends the ID.
const SPREAD_MAX = 16_384;
// The time for a node's own timeout response to arrive.
const GRACE_MS = 250;
// A node that has not responded for this long when its caller gives up may be frozen.
const SLOW_MS = 50;
// Each call in progress occupies a connection. Further calls wait.
const CALLS_MAX = 128;

export class Session {
  /** Session tokens cannot be merged, so the calls of a session run one at a time. */
  readonly turn = new Semaphore(1);

  constructor(public token: string) {}
}

export interface Request extends Attempt {
  session?: Session;
  isWrite?: boolean;
  timeoutMs?: number;
  attemptTimeoutMs?: number;
  /** The time until which the node may deliberately delay its response. */
  waitUntil?: number;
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
  next: number;
  unfinished: Set<number>;
}

export function backoff(failures: number): number {
  return (0.5 + Math.random() / 2) * Math.min(500, 5 * 2 ** failures);
}

export function json<T>(response: Response): T {
  return parse<T>(response.body.toString());
}

/** The state that the operations of one client share. */
export class Cluster {
  readonly timeoutMs: number;
  readonly attemptTimeoutMs: number;
  private readonly calls = new Semaphore(CALLS_MAX);
  private node: number;
  private id?: ClientId;
  private granting?: Promise<ClientId>;
  private renewAt = 0;
  private isClosed = false;

  constructor(
    private readonly pool: Pool,
    options: ConnectOptions,
  ) {
    this.timeoutMs = options.timeoutMs ?? 10_000;
    this.attemptTimeoutMs = options.attemptTimeoutMs ?? 2_000;
    if (!(this.timeoutMs > 0 && this.timeoutMs <= 300_000 && this.attemptTimeoutMs > 0)) {
      throw new RangeError("timeouts must be positive and at most 300,000 ms");
    }
    this.node = Math.floor(Math.random() * pool.addresses.length);
  }

  read(request: Request): Promise<Response> {
    return this.inTurn(request, () => this.send(request));
  }

  /** Sends a write of `count` items with an operation ID, so that it is applied once. */
  write(request: Request, count = 1): Promise<Response> {
    return this.inTurn(request, async () => {
      const start = performance.now();
      const id = this.currentId() ?? (await this.grant());
      const first = id.next;
      id.next += count;
      const [lowest = first] = id.unfinished.add(first);
      if (id.next - lowest > SPREAD_MAX && id === this.id) this.renew();
      request.headers["gamut-operation-id"] = `${id.text}.${first}`;
      request.headers["gamut-lowest-unfinished"] = String(lowest);
      request.isWrite = true;
      request.timeoutMs = Math.max(1, this.timeoutMs - (performance.now() - start));
      try {
        return await this.send(request);
      } finally {
        id.unfinished.delete(first);
      }
    });
  }

  private inTurn({ session }: Request, call: () => Promise<Response>): Promise<Response> {
    return session ? session.turn.run(() => this.calls.run(call)) : this.calls.run(call);
  }

  private currentId(): ClientId | undefined {
    const now = Date.now();
    if (this.id === undefined || now > this.id.requestedAt + CLIENT_ID_MS * 0.9) return undefined;
    if (now > this.renewAt) this.renew();
    return this.id;
  }

  /** If this fails, leaderless tables remain writable with the current ID. */
  private renew(): void {
    this.renewAt = Date.now() + 30_000;
    this.grant().catch(() => undefined);
  }

  private grant(): Promise<ClientId> {
    const requestedAt = Date.now();
    const path = `/v1/clients?lifetimeMillis=${CLIENT_ID_MS}`;
    this.granting ??= this.send({ method: "POST", path, headers: {} })
      .then((response) => {
        const text = json<{ client: string }>(response).client;
        this.renewAt = requestedAt + CLIENT_ID_MS / 2;
        return (this.id = { text, requestedAt, next: 1, unfinished: new Set<number>() });
      })
      .finally(() => (this.granting = undefined));
    return this.granting;
  }

  /** Sends a request to one node after another until it has a conclusive response. */
  async send(request: Request): Promise<Response> {
    const { addresses } = this.pool;
    const start = performance.now();
    const deadline =
      Math.max(start, request.waitUntil ?? 0) + (request.timeoutMs ?? this.timeoutMs);
    let limit = request.attemptTimeoutMs ?? this.attemptTimeoutMs;
    let [now, node, isLost, isRefreshed] = [start, this.node, false, false];
    const untrusted = new Set<number>();
    for (let failures = 1; ; failures++) {
      if (this.isClosed)
        throw final(new RejectedError("the client is closed", "unavailable"), isLost);
      const address = addresses[node] as Address;
      const budget = Math.min(limit, deadline - now);
      const wait = Math.max(0, (request.waitUntil ?? 0) - now);
      prepare(request, budget, now - start);
      const result = await this.pool.send(address, request, wait + budget + GRACE_MS);
      if (request.signal?.aborted) {
        const isSlow = performance.now() - now >= wait + SLOW_MS;
        if (isSlow && this.node === node) this.node = (node + 1) % addresses.length;
        throw request.signal.reason;
      }
      const error = failure(request, address, result, isLost);
      if (error === undefined) return result as Response;
      isLost ||= request.isWrite === true && error instanceof UnknownOutcomeError;
      let pause = failures < addresses.length ? 0 : backoff(failures);
      if ("status" in result && result.status === 429) pause += retryAfterMs(result);
      if ("cause" in result && result.isUntrusted) untrusted.add(node);
      if (untrusted.size === addresses.length) {
        throw final(
          new RejectedError(`${error.message}; check ca.crt`, "untrusted_certificate"),
          isLost,
        );
      }
      if (error.code === "unauthenticated" && !isRefreshed) {
        isRefreshed = this.pool.refreshCredentials();
        if (!isRefreshed) throw final(error, isLost);
      } else if (!isRetryable(error)) throw final(error, isLost);
      this.node = node = (node + 1) % addresses.length;
      if (performance.now() + pause >= deadline) throw final(error, isLost);
      if (performance.now() - now >= wait + budget * 0.9) limit *= 2;
      await sleep(pause, undefined, { signal: request.signal });
      now = performance.now();
      if (now >= deadline) throw final(error, isLost);
    }
  }

  close(): void {
    this.isClosed = true;
    this.pool.close();
  }
}

function prepare(request: Request, budgetMs: number, ageMs: number): void {
  const { headers, session } = request;
  request.prepare?.(request);
  headers["gamut-timeout-millis"] = String(Math.ceil(budgetMs));
  if ("gamut-operation-id" in headers)
    headers["gamut-attempt-age-millis"] = String(Math.ceil(ageMs));
  if (session) headers["gamut-session"] = session.token;
}

function retryAfterMs(response: Response): number {
  return (Number(response.headers["retry-after"]) || 0) * (500 + 500 * Math.random());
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
  if (result.status === 200 || result.status === 300) return request.check?.(result, isLost);
  try {
    const error = json<ErrorDetails>(result);
    if (error.outcome === "refused" || error.outcome === "unknown") return fromJson(error);
  } catch {
    // The response is from a proxy or another program.
  }
  const message = `${address.authority} returned HTTP status ${result.status}`;
  return result.status >= 500 || result.status === 408 || result.status === 429
    ? new UnknownOutcomeError(message, "unknown_outcome")
    : new RejectedError(`${message}; check that it is a node's HTTP port`, "invalid_request");
}

function final(error: GamutError, isLost: boolean): GamutError {
  if (isLost) return afterLostAttempt(error);
  return error instanceof UnknownOutcomeError
    ? new UnavailableError(error.message, "unavailable")
    : error;
}
