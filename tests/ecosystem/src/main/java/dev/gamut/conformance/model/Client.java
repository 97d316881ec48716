package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static java.util.Objects.requireNonNull;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Document;
import dev.gamut.client.Gamut;
import dev.gamut.client.HeldLock;
import dev.gamut.client.Seen;
import dev.gamut.client.Session;
import dev.gamut.client.Snapshot;
import dev.gamut.client.Table;
import dev.gamut.io.Credentials;
import dev.gamut.world.ClientWorld;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;

/// The connection that a `connect` call opens, with the objects that later calls refer to.
final class Client {
  final Gamut gamut;
  final ClientOptions options;
  final Map<String, HeldLock> locks = new HashMap<>();
  final Map<String, Seen<List<String>>> seen = new HashMap<>();
  final Map<String, Document<List<String>>> found = new HashMap<>();
  final Map<String, Snapshot> snapshots = new HashMap<>();
  private final Map<String, Session> sessions = new HashMap<>();
  private final Request settings;

  Client(Request call) {
    settings = call;
    ClientOptions built =
        ClientOptions.of(call.text("native"))
            .withLoopNotices(false)
            .withDeadline(call.millis("timeout_ms"));
    if (call.has("attempt_timeout_ms")) {
      built = built.withAttemptTimeout(call.millis("attempt_timeout_ms"));
    }
    if (call.has("credentials")) {
      Path directory = Path.of(call.text("credentials"));
      built =
          call.has("token")
              ? built.withCredentials(directory, call.text("token"))
              : built.withCredentials(directory);
    }
    options = built;
    agree(call.millis("timeout_ms"), options.deadline());
    gamut = Gamut.connect(options);
  }

  ClientWorld openWorld() {
    return settings.has("credentials")
        ? worlds().open(Credentials.in(settings.text("credentials")))
        : worlds().open();
  }

  static ClientWorld.Provider worlds() {
    return ServiceLoader.load(ClientWorld.Provider.class).findFirst().orElseThrow();
  }

  void openSession(Request call) {
    sessions.put(
        call.text("name"),
        call.has("resume") ? gamut.session(session(call.text("resume")).token()) : gamut.session());
  }

  private Session session(String name) {
    return requireNonNull(sessions.get(name));
  }

  Table table(Request call) {
    return table(call, call.text("table"));
  }

  Table table(Request call, String name) {
    Table table =
        call.has("session") ? session(call.text("session")).table(name) : gamut.table(name);
    agree(List.of(name, name), List.of(table.name(), table.async().name()));
    return call.either(() -> table).or(() -> table.within(options.deadline())).run();
  }
}
