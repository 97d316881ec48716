import { debuglog } from "node:util";

/**
 * Receives a client's messages, which never contain a token. `console` and the loggers of pino and
 * winston have these methods.
 */
export interface Logger {
  /** Reports a failed attempt of a request. */
  debug(message: string): void;
  /** Reports a problem with a change feed, handler, table definition or transaction function. */
  warn(message: string): void;
}

const DEFAULT: Logger = {
  debug: (message) => debug("%s", message),
  warn: (message) => process.emitWarning(message, "GamutWarning"),
};
const debug = debuglog("gamutdb");

/** Returns a logger that never throws, so that it cannot hide the outcome of a write. */
export function safeLogger(logger: Logger = DEFAULT): Logger {
  if (typeof logger.debug !== "function" || typeof logger.warn !== "function") {
    throw new TypeError("logger must have the methods debug and warn");
  }
  const method = (level: keyof Logger) => (message: string) => {
    try {
      logger[level](message);
    } catch {
      DEFAULT[level](message);
    }
  };
  return { debug: method("debug"), warn: method("warn") };
}
