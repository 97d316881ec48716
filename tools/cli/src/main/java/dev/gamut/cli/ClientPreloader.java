package dev.gamut.cli;

import dev.gamut.iosystem.loop.NettyTransport;
import dev.gamut.iosystem.network.JvmDnsCache;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.SubstituteLoggerFactory;

/// Initializes the DNS cache, logging and Netty on a second thread while the main thread parses the
/// command line. The two take about equally long, and together most of a short command's time.
final class ClientPreloader {
  private static volatile CompletableFuture<Void> loaded = CompletableFuture.completedFuture(null);

  private ClientPreloader() {}

  static void start() {
    await();
    loaded =
        CompletableFuture.runAsync(
            ClientPreloader::load,
            task -> Thread.ofPlatform().daemon().name("preload").start(task));
  }

  private static void load() {
    JvmDnsCache.shorten(); // Makes the JDK open every jar, to search for a logger.
    // While another thread initializes SLF4J, Netty's debug messages would cause a warning.
    if (!(LoggerFactory.getILoggerFactory() instanceof SubstituteLoggerFactory)) {
      var _ = NettyTransport.preferred();
    }
  }

  /// Waits for the second thread, if it was started. Must precede any DNS lookup, and any use of
  /// Netty, because two threads that initialize mutually dependent classes can deadlock.
  static void await() {
    loaded.join();
  }
}
