package dev.gamut.client.core.call;

import dev.gamut.model.Limits;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.function.Function;

/// The clients through which a gateway acts on behalf of its most recently active users.
///
/// There is room for all users, because a new client needs a client ID, which changes the catalog.
final class PrincipalClients {
  private final LinkedHashMap<String, ClientCore> clients = new LinkedHashMap<>(16, 0.75f, true);

  ClientCore get(String principal, Function<String, ClientCore> create) {
    ClientCore client = clients.computeIfAbsent(principal, create);
    if (clients.size() > Limits.USER_COUNT_MAX) {
      clients.pollFirstEntry();
    }
    return client;
  }

  Collection<ClientCore> all() {
    return clients.values();
  }
}
