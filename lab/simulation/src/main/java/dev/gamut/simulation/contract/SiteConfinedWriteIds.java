package dev.gamut.simulation.contract;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// Confines numbered writes to a site, as the HTTP clients do. Drivers that resend each other's
/// writes must share an instance. Thread-safe.
public final class SiteConfinedWriteIds {
  private final Map<String, String> offers = new HashMap<>();

  /// By operation ID, the token that all attempts have had.
  private final Map<String, String> confined = new HashMap<>();

  /// A result, and the token of its response, which is empty if it has none.
  public record Response(ContractResult result, String token) {}

  /// Sends a request to a node, and again if its token is rejected.
  ///
  /// @param sender sends the request with a token, or without one if it is empty
  public ContractResult send(String node, Request request, Function<String, Response> sender) {
    Request.Attempt attempt = request instanceof Request.Write write ? write.attempt() : null;
    String id = attempt == null ? "" : attempt.client() + "." + attempt.sequence();
    String token = token(node, id, attempt != null && attempt.ageMillis() == 0);
    Response response = sender.apply(token);
    if (response.token().isEmpty()) {
      return response.result();
    }
    synchronized (this) {
      offers.put(node, response.token());
      confined.remove(id);
    }
    return (token.isEmpty() ? response : sender.apply("")).result();
  }

  private synchronized String token(String node, String id, boolean isFirst) {
    String offered = offers.get(node);
    if (isFirst && offered != null) {
      confined.put(id, offered);
    }
    return confined.getOrDefault(id, "");
  }
}
