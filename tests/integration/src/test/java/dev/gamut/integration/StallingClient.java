package dev.gamut.integration;

import dev.gamut.base.Bytes;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.io.Connection;
import dev.gamut.iosystem.RealClientWorld;
import dev.gamut.world.ClientWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A real client whose responses can be withheld, as by a congested network.
final class StallingClient implements AutoCloseable {
  final Gamut gamut;
  private final ClientWorld world = new RealClientWorld().open();
  private final List<Runnable> withheld = new ArrayList<>();
  private volatile boolean isStalled;

  StallingClient(EmbeddedCluster cluster) {
    Connection.Dialer dialer =
        (address, handler) -> world.dialer().dial(address, stalling(handler));
    gamut =
        Gamut.connect(
            ClientOptions.of(cluster.addresses().getFirst()).withDeadline(Duration.ofSeconds(30)),
            new ClientWorld(
                world.loop(),
                world.clock(),
                world.entropy(),
                dialer,
                world.alarm(),
                world.resources()));
  }

  private Connection.Handler stalling(Connection.Handler handler) {
    return new Connection.Handler() {
      @Override
      public void opened(Connection connection) {
        handler.opened(connection);
      }

      @Override
      public void receive(Connection connection, Bytes frame) {
        if (isStalled) {
          Bytes copy = frame.copy();
          withheld.add(() -> handler.receive(connection, copy));
        } else {
          handler.receive(connection, frame);
        }
      }

      @Override
      public void closed(Connection connection, String reason) {
        withheld.clear();
        handler.closed(connection, reason);
      }
    };
  }

  void stall() {
    isStalled = true;
  }

  void resume() {
    onOwnThread(
        () -> {
          isStalled = false;
          List.copyOf(withheld).forEach(Runnable::run);
          withheld.clear();
        });
  }

  void onOwnThread(Runnable task) {
    CompletableFuture.runAsync(task, world.loop()::post).orTimeout(20, TimeUnit.SECONDS).join();
  }

  /// Ends the client's loop, as a bug in the client would.
  void breakLoop() {
    world
        .loop()
        .post(
            () -> {
              throw new IllegalStateException("injected");
            });
  }

  @Override
  public void close() {
    gamut.close();
  }
}
