package dev.gamut.connector;

import dev.gamut.base.Invariant;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.model.Priority;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;

/// The settings with which a connector reaches its cluster. An empty string means "not set".
///
/// @param addresses nodes in the form `host:port`, separated by commas
/// @param credentials a directory with `ca.crt` and, unless `token` is set, the file `token`
public record ConnectionSettings(String addresses, String credentials, String token, String site)
    implements Serializable {
  static final Duration DEADLINE = Duration.ofSeconds(15);

  public ConnectionSettings {
    Invariant.require(
        !addresses.isBlank(), "specify the addresses of some nodes, such as localhost:7400");
    Invariant.require(
        token.isEmpty() || !credentials.isEmpty(),
        "a token requires a credentials directory that contains ca.crt");
  }

  /// Returns a new client. Overloaded nodes shed its requests before those of applications.
  public Gamut connect() {
    ClientOptions options =
        ClientOptions.of(addresses.strip().split("[\\s,]+"))
            .withDeadline(DEADLINE)
            .withPriority(Priority.BATCH)
            .withLoopNotices(false);
    if (!credentials.isEmpty()) {
      Path directory = Path.of(credentials);
      options =
          token.isEmpty()
              ? options.withCredentials(directory)
              : options.withCredentials(directory, token.strip());
    }
    return Gamut.connect(site.isEmpty() ? options : options.inSite(site));
  }

  /// Returns whether the token comes from the credentials directory, so that a running client picks
  /// up its replacement.
  public boolean reloadsToken() {
    return token.isEmpty();
  }

  /// Omits the token.
  @Override
  public String toString() {
    return addresses;
  }
}
