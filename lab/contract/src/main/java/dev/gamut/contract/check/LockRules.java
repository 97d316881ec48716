package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.Exchange;
import java.util.List;

/// Checks that the holders of a lock exclude each other and have increasing tokens (guarantee 28).
final class LockRules {
  private LockRules() {}

  static void check(List<Exchange> calls, Findings findings) {
    List<Exchange> grants =
        calls.stream()
            .filter(call -> call.request() instanceof Request.Acquire && call.result().isOk())
            .toList();
    for (Exchange earlier : grants) {
      for (Exchange later : grants) {
        if (earlier.end() < later.start()) {
          findings.require(
              token(earlier) < token(later),
              Guarantee.LOCKS,
              "the token did not increase",
              "",
              later,
              earlier);
        }
      }
    }
    for (Exchange release : calls) {
      Exchange grant = release.basis();
      if (release.request() instanceof Request.Release
          && release.result().isOk()
          && grant != null) {
        grants.stream()
            .filter(other -> token(other) >= token(grant) && other.start() != grant.start())
            .forEach(
                next ->
                    findings.require(
                        release.start() < next.end(),
                        Guarantee.LOCKS,
                        "the lock had two holders",
                        "",
                        release,
                        grant,
                        next));
      }
    }
  }

  private static long token(Exchange grant) {
    return Long.parseLong(grant.result().token());
  }
}
