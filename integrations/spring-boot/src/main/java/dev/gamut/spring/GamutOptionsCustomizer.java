package dev.gamut.spring;

import dev.gamut.client.ClientOptions;

/// A bean that changes the options of the auto-configured client.
@FunctionalInterface
public interface GamutOptionsCustomizer {
  /// Returns the options to use instead of the given ones.
  ClientOptions customize(ClientOptions options);
}
