package dev.gamut.client;

import dev.gamut.world.ClientWorld;
import java.util.ServiceLoader;

/// Finds what a client needs from other modules on the class path.
final class Providers {
  private Providers() {}

  static ClientWorld.Provider world() {
    return find(
        ClientWorld.Provider.class,
        "no network transport is on the class path; add the dependency gamut-io-system");
  }

  static EmbeddedCluster.Provider nodes() {
    return find(
        EmbeddedCluster.Provider.class,
        "the embedded server is not on the class path; add the dependency" + " gamut-server");
  }

  private static <T> T find(Class<T> service, String missing) {
    return ServiceLoader.load(service, Gamut.class.getClassLoader())
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(missing));
  }
}
