// Confines writes to one site, so that their retries succeed while another is unreachable.
import type { Attempt } from "./http.js";
import type { Response } from "./response.js";

// Behind a load balancer that spans sites, most confined writes would be sent twice.
const PAUSE_MS = 1_000;

/** The site token for new writes. */
export class Site {
  private token = "";
  private pausedUntil = -Infinity;

  /** Adds the token to a write that has not been sent yet. */
  confine({ headers }: Attempt): void {
    if (this.token && performance.now() >= this.pausedUntil)
      headers["gamut-site-token"] = this.token;
  }

  /** Records the token of a response, and returns whether it rejects that of the request. */
  record(request: Attempt, response: Response): boolean {
    const token = response.headers["gamut-site-token"];
    if (!token && response.status === 503 && !response.body.includes('"outcome"')) {
      this.token = ""; // A proxy's error page may hide a rejection.
      delete request.headers["gamut-site-token"];
    }
    if (!token) return false;
    this.token = token;
    const sent = request.headers["gamut-site-token"];
    if (sent && sent !== token) this.pausedUntil = performance.now() + PAUSE_MS;
    return sent !== undefined && response.status === 503;
  }
}
