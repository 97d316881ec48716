// HTTP responses in any form that a proxy may give them.
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { gunzipSync, inflateSync } from "node:zlib";

export interface Response {
  status: number;
  headers: Record<string, string | undefined>;
  /** The content type in lowercase, without parameters. */
  mediaType: string;
  body: Buffer;
}

const FINAL_HEADER = /(?:^|\n)HTTP\/1\.\d [2-9].*?\r?\n\r?\n/s;

/**
 * Replaces tabs with spaces in the header of the next response, before Node.js parses it. Its parser
 * misreads the fields that frame a body if a tab follows their value, and returns chunk sizes as data.
 */
export function replaceHeaderTabs(socket: Socket): void {
  let received = "";
  socket.prependListener("data", function replace(data: Buffer) {
    const start = received.length;
    received += data.toString("latin1");
    const header = FINAL_HEADER.exec(received);
    if (header) socket.removeListener("data", replace);
    const part = header ? data.subarray(0, header.index + header[0].length - start) : data;
    for (let i = part.indexOf(9); i >= 0; i = part.indexOf(9, i)) part[i] = 32;
  });
}

/** Reverses the transformations of proxies. Throws if the body is damaged. */
export function decode(message: IncomingMessage, body: Buffer): Response {
  const headers = message.headers as Response["headers"];
  const mediaType = headers["content-type"]?.split(";")[0]?.trim().toLowerCase() ?? "";
  const codings = `${headers["content-encoding"] ?? ""},${headers["transfer-encoding"] ?? ""}`;
  body = codings.toLowerCase().split(",").reduceRight(decompress, body);
  // Only the syntax can reveal the truncation of a body that ends with the connection.
  const isDelimited = "content-length" in headers || "transfer-encoding" in headers;
  if (!isDelimited && mediaType === "application/json") JSON.parse(body.toString());
  const status = message.statusCode === 203 ? 200 : (message.statusCode ?? 0);
  return { status, headers, mediaType, body };
}

function decompress(body: Buffer, coding: string): Buffer {
  switch (coding.trim()) {
    case "":
    case "identity":
    case "chunked":
      return body;
    case "gzip":
    case "x-gzip":
      return gunzipSync(body);
    case "deflate":
      return inflateSync(body);
    default:
      throw new Error(`unsupported coding ${coding}; disable it in the proxy`);
  }
}

/** Returns the time that Retry-After specifies as a number or a date, or else 0. */
export function retryAfterMs({ headers }: Response): number {
  const text = headers["retry-after"] ?? "";
  if (/^\d+$/.test(text)) return Number(text) * 1000;
  return Math.max(0, parseDate(text) - (parseDate(headers.date) || Date.now())) || 0;
}

function parseDate(text = ""): number {
  // The asctime format has no time zone.
  return Date.parse(text.endsWith("GMT") ? text : `${text} GMT`);
}
