package dev.gamut.spring;

import dev.gamut.base.Invariant;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The properties under `gamut`.
///
/// @param addresses the native ports of some nodes, in the form `host:port`
/// @param credentials a directory with `ca.crt` and `token`, which enables TLS
/// @param token replaces the token in `credentials`
/// @param site the site whose nodes are preferred
/// @param deadline the time limit of a call, including its retries
@ConfigurationProperties("gamut")
public record GamutProperties(
    @DefaultValue("localhost:7400") List<String> addresses,
    @DefaultValue("") String credentials,
    @DefaultValue("") String token,
    @DefaultValue("") String site,
    @DefaultValue("5s") Duration deadline,
    @DefaultValue Embedded embedded) {
  /// In-memory nodes in the application's JVM, for tests. They replace the connection settings.
  public record Embedded(boolean enabled, @DefaultValue("1") int nodes) {}

  ClientOptions options(@Nullable EmbeddedCluster cluster) {
    List<String> nodes = cluster == null ? addresses : cluster.addresses();
    ClientOptions options = ClientOptions.of(nodes.toArray(String[]::new));
    if (deadline.compareTo(options.longestDeadline()) > 0) {
      options = options.withLongestDeadline(deadline);
    }
    options = options.withDeadline(deadline);
    if (cluster != null) {
      return options;
    }
    Invariant.require(
        token.isEmpty() || !credentials.isEmpty(),
        "gamut.token requires gamut.credentials, a directory that contains ca.crt");
    if (!credentials.isEmpty()) {
      Path directory = Path.of(credentials);
      options =
          token.isEmpty()
              ? options.withCredentials(directory)
              : options.withCredentials(directory, token.strip());
    }
    return site.isEmpty() ? options : options.inSite(site);
  }

  /// Omits the token.
  @Override
  public String toString() {
    return "GamutProperties" + addresses;
  }
}
