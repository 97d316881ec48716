// Connection settings, and single HTTP requests that are never repeated.
import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { onAbort } from "./cancellation.js";
import type { JsonOptions } from "./json.js";
import type { Logger } from "./log.js";
import { decode, replaceHeaderTabs, type Response } from "./response.js";

export interface ConnectOptions extends JsonOptions {
  /** A directory from `gamut user create --save`, with `ca.crt` and `token`. Enables TLS. */
  credentials?: string;
  /** A token that replaces the one in `credentials`. Enables TLS. */
  token?: string;
  /** The time for each call, including its retries. The default is 10,000, plus 20 round trips. */
  timeoutMs?: number;
  /** The time after which the client first tries another node. The default is 2,000. */
  attemptTimeoutMs?: number;
  /** By default, warnings are process warnings, and `NODE_DEBUG=gamutdb` prints the rest. */
  logger?: Logger;
  /**
   * Rejects a read or write inside a transaction's function that bypasses the transaction. By
   * default, it logs a warning once for each call site.
   */
  strictTransactions?: boolean;
}

export interface Address {
  host: string;
  port: number;
  authority: string;
}

export interface Attempt {
  method: string;
  path: string;
  headers: Record<string, string>;
  body?: string | Uint8Array;
  signal?: AbortSignal;
}

export interface NoResponse {
  cause: Error;
  wasSent: boolean;
  isUntrusted: boolean;
}

// Load balancers and NAT gateways silently drop connections that are idle for longer.
const IDLE_MS = 30_000;
// Proxies add fields, and the default of 16 KiB must also fit a session token and a context.
const HEADER_BYTES_MAX = 1 << 20;
const ADDRESS = /^(?:https?:\/\/)?((\[[\da-f:.]+\]|[\w.-]+):(\d{1,5}))\/?$/i;

function parseAddress(text: string): Address {
  const [, authority, host, port] = ADDRESS.exec(text) ?? [];
  if (authority === undefined || host === undefined || Number(port) > 65535) {
    throw new TypeError(`invalid address ${text}: expected HOST:PORT, with a node's HTTP port`);
  }
  return { host: host.replace(/^\[|\]$/g, ""), port: Number(port), authority };
}

interface Credentials {
  tls: https.AgentOptions;
  token?: string;
}

function loadCredentials(directory: string, token?: string): Credentials {
  const read = (name: string) => readFileSync(join(directory, name), "utf8").trim();
  const has = (name: string) => existsSync(join(directory, name));
  const ca = read("ca.crt");
  try {
    new X509Certificate(ca); // Empty data would select the system's CAs.
  } catch (cause) {
    const file = join(directory, "ca.crt");
    throw new Error(`${file} contains no PEM certificate; copy the cluster's ca.crt`, { cause });
  }
  return token === undefined && has("tls.key") && !has("token")
    ? { tls: { ca, cert: read("tls.crt"), key: read("tls.key") } }
    : { tls: { ca }, token: token?.trim() ?? read("token") };
}

export class Pool {
  readonly addresses: Address[];
  private readonly isSecure: boolean;
  // Loggers cannot inspect these fields, both of which lead to the token.
  readonly #agent: http.Agent;
  #token?: string;
  /** Reads the credentials again. Undefined without a directory. */
  private reload?: () => void;

  constructor(addresses: string | readonly string[], { credentials, token }: ConnectOptions) {
    const texts = [addresses].flat().flatMap((each) => each.split(/[\s,]+/).filter(Boolean));
    if (texts.length === 0) throw new TypeError("specify an address, such as localhost:7401");
    this.addresses = texts.map(parseAddress);
    this.isSecure =
      (credentials ?? token) !== undefined || texts.some((text) => /^https:\/\//i.test(text));
    if (this.isSecure && texts.some((text) => /^http:\/\//i.test(text))) {
      throw new TypeError("an http:// address cannot be combined with TLS or a token");
    }
    // A resumed TLS session would keep the client certificate and the CA from before a rotation.
    const options: https.AgentOptions = { keepAlive: true, timeout: IDLE_MS, maxCachedSessions: 0 };
    this.#token = token?.trim();
    this.#agent = this.isSecure ? new https.Agent(options) : new http.Agent(options);
    if (credentials !== undefined) this.reloadOnConnect(() => loadCredentials(credentials, token));
  }

  /** Reads the credentials now, and again for each connection, because they may be rotated. */
  private reloadOnConnect(load: () => Credentials): void {
    let current = load();
    this.#token = current.token;
    const agent = this.#agent as unknown as {
      createConnection(options: object, ...rest: unknown[]): unknown;
    };
    const connect = agent.createConnection.bind(agent);
    const reload = (this.reload = () => {
      try {
        current = load();
        this.#token = current.token;
      } catch {
        // A file is being replaced.
      }
    });
    agent.createConnection = (options, ...rest) => {
      reload();
      return connect({ ...options, ...current.tls }, ...rest);
    };
  }

  /**
   * Reads the credentials again, and closes the idle connections because each of them is bound to
   * a client certificate.
   */
  refreshCredentials(): void {
    this.reload?.();
    this.closeIdle();
  }

  closeIdle(): void {
    for (const socket of Object.values(this.#agent.freeSockets).flat()) socket?.destroy();
  }

  /** Whether the credentials come from a directory, in which they can be replaced. */
  get hasCredentials(): boolean {
    return this.reload !== undefined;
  }

  send(address: Address, attempt: Attempt, timeoutMs: number): Promise<Response | NoResponse> {
    const { method, path, body, signal } = attempt;
    const headers: Attempt["headers"] = {
      ...attempt.headers,
      "accept-encoding": "identity",
      "cache-control": "no-transform",
    };
    if (this.#token !== undefined) headers.authorization = `Bearer ${this.#token}`;
    const { host, port } = address;
    const options = {
      host,
      port,
      method,
      path,
      headers,
      agent: this.#agent,
      maxHeaderSize: HEADER_BYTES_MAX,
    };
    const request = (this.isSecure ? https : http).request(options);
    let forget: (() => void) | undefined;
    return new Promise<Response | NoResponse>((resolve) => {
      let wasSent = request.reusedSocket;
      const timer = setTimeout(() => {
        fail(new Error("timed out"));
        request.destroy();
      }, timeoutMs);
      const fail = (cause: Error) => {
        clearTimeout(timer);
        const isUntrusted = Boolean((request.socket as TLSSocket | null)?.authorizationError);
        resolve({ cause, wasSent, isUntrusted });
      };
      request.once("socket", replaceHeaderTabs);
      if (!wasSent) {
        request.once("socket", (socket) => {
          wasSent = !socket.connecting;
          if (wasSent) return;
          socket.prependOnceListener(this.isSecure ? "secureConnect" : "connect", () => {
            wasSent = true;
          });
        });
      }
      request.on("error", fail).on("response", (response) => {
        const chunks: Buffer[] = [];
        wasSent = true;
        response.on("data", (chunk: Buffer) => chunks.push(chunk));
        response.on("error", fail).on("end", () => {
          clearTimeout(timer);
          try {
            resolve(decode(response, Buffer.concat(chunks)));
          } catch (error) {
            fail(new Error(`the response is incomplete or invalid: ${(error as Error).message}`));
          }
        });
      });
      request.end(body);
      forget = onAbort(signal, () => {
        fail(new Error("aborted"));
        request.destroy();
      });
    }).finally(() => forget?.());
  }

  close(): void {
    this.#agent.destroy();
  }
}
