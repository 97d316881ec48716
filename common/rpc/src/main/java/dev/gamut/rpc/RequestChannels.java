package dev.gamut.rpc;

import dev.gamut.base.RandomSource;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.io.Clock;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.resilience.Backoff;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The channels of one client or node, by address. It flushes their queued requests at the end of
/// each event loop iteration.
public final class RequestChannels {
  private final Dependencies dependencies;
  private final ChannelConfig config;
  private final Backoff backoff;
  private final Map<String, RequestChannel> byAddress = new LinkedHashMap<>();
  private final Consumer<ChannelStatus> changes;
  private final MemberRoutes routes = new MemberRoutes();
  private final Runnable flush = this::flush;
  private List<RequestChannel> dirty = new ArrayList<>();
  private List<RequestChannel> flushing = new ArrayList<>();
  private LongSupplier roundTripNanosMin = () -> 0;

  /// The I/O interfaces that channels need.
  ///
  /// @param loop the event loop on which all channels run
  public record Dependencies(
      Loop loop, Clock clock, Connection.Dialer dialer, RandomSource random) {}

  /// Creates an empty set of channels.
  ///
  /// @param changes is notified when a circuit breaker opens, becomes half-open or closes
  public RequestChannels(
      Dependencies dependencies, ChannelConfig config, Consumer<ChannelStatus> changes) {
    this.dependencies = dependencies;
    this.changes = changes;
    this.config = config;
    backoff =
        new Backoff(config.backoffFirstNanos(), config.backoffMaxNanos(), dependencies.random());
  }

  public RequestChannel at(String address) {
    return byAddress.computeIfAbsent(address, key -> new RequestChannel(this, key));
  }

  /// Returns the status of each channel, in order of creation.
  public List<ChannelStatus> statuses() {
    return byAddress.values().stream().map(RequestChannel::status).toList();
  }

  void changed(ChannelStatus status) {
    changes.accept(status);
  }

  public long now() {
    return dependencies.clock().monotonicNanos();
  }

  public Clock clock() {
    return dependencies.clock();
  }

  public ChannelConfig config() {
    return config;
  }

  /// Sets a lower bound for the round-trip time by which timeouts are extended. The channels' own
  /// estimates can be too low, because they rise only while single reads or writes are sent.
  public void expectRoundTrip(LongSupplier nanos) {
    roundTripNanosMin = nanos;
  }

  /// Returns a timeout extended by `count` times the longest network round trip to or between the
  /// nodes.
  public long withRoundTrips(long nanos, int count) {
    long longest = Math.max(roundTripNanosMin.getAsLong(), dialer().clusterRoundTripNanos());
    for (RequestChannel channel : byAddress.values()) {
      longest = Math.max(longest, channel.roundTripNanos());
    }
    return nanos + count * longest;
  }

  /// Returns [ChannelConfig#silentNanos] plus the time to reach a node and its distant replicas.
  public long silentNanos() {
    return withRoundTrips(config.silentNanos(), 2);
  }

  /// Returns the backoff policy for retries.
  public Backoff backoff() {
    return backoff;
  }

  public RandomSource random() {
    return dependencies.random();
  }

  Connection.Dialer dialer() {
    return dependencies.dialer();
  }

  MemberRoutes routes() {
    return routes;
  }

  /// Runs a task in the next loop iteration.
  void soon(Runnable task) {
    dependencies.loop().post(task);
  }

  /// Schedules a channel to be flushed at the end of this loop iteration.
  void markDirty(RequestChannel channel) {
    if (!channel.isDirty) {
      channel.isDirty = true;
      dirty.add(channel);
      if (dirty.size() == 1) {
        dependencies.loop().atTurnEnd(flush);
      }
    }
  }

  private void flush() {
    List<RequestChannel> ready = dirty;
    dirty = flushing;
    flushing = ready;
    for (RequestChannel channel : ready) {
      channel.isDirty = false;
      channel.flush();
    }
    ready.clear();
  }

  /// Updates the members' addresses from a catalog. From then on, the channel of each member
  /// connects only to that member, if necessary through a seed or another member.
  public void follow(Catalog catalog, List<String> seeds) {
    routes.update(catalog, seeds);
    List.copyOf(byAddress.values()).forEach(RequestChannel::closeIfMisdirected);
  }

  /// Closes and removes the idle channels whose addresses are not in the set.
  public void retain(Set<String> addresses) {
    List<RequestChannel> others = new ArrayList<>(byAddress.values());
    for (RequestChannel channel : others) {
      if (!addresses.contains(channel.address()) && channel.isIdle()) {
        byAddress.remove(channel.address());
        channel.close("no longer needed");
      }
    }
  }

  public void close() {
    new ArrayList<>(byAddress.values()).forEach(channel -> channel.close("the client was closed"));
  }
}
