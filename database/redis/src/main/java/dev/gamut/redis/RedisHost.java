package dev.gamut.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.redis.data.RedisAttemptClock;
import dev.gamut.redis.data.RedisResourceMeter;
import dev.gamut.world.Steps;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What the Redis service needs from its node and the world. A server and the simulator each
/// provide one. Methods are called on [#loop] unless stated otherwise, and callbacks run there.
public interface RedisHost {
  /// The principal with all privileges.
  String NODE = "";

  NodeId self();

  Loop loop();

  Steps steps();

  RandomSource entropy();

  /// May be called from any thread.
  RedisResourceMeter meter();

  /// Returns the catalog as this node knows it; from any thread.
  Catalog catalog();

  /// Returns whether the node has not started to serve yet.
  boolean isRecovering();

  /// Returns whether this node, or a partition that it leads, accepts only reads and deletes; from
  /// any thread. The partition's state is that of the last [#findLeader].
  boolean isDiskFull(PartitionId partition);

  /// Returns the milliseconds since 1970.
  long wallMillis();

  /// Returns the clock for one attempt on a table; from any thread.
  RedisAttemptClock clock(TableSpec table);

  /// Returns whether a principal has a privilege; from any thread.
  boolean may(String principal, Right right, String table);

  /// Executes a call through the node's own client.
  void call(String principal, Call call, Consumer<Reply> done);

  /// Sends a frame to another node's service. It may be lost, duplicated or reordered.
  void send(NodeId to, Bytes frame);

  /// Reports a partition's leader as the local replica knows it, or null.
  void findLeader(PartitionId partition, Consumer<@Nullable NodeId> done);

  /// Runs a task if this node leads a table of one partition that has an unfinished commit.
  void ifCommitIsPending(Table table, Runnable task);

  /// Logs a failure that an operator should see; from any thread.
  void report(String table, String problem, @Nullable Throwable cause);

  /// Logs a condition that lasts until an operator corrects it; from any thread.
  void warn(String table, String problem);

  /// Extends a timeout by a number of round trips to the most distant node; from any thread.
  long withRoundTrips(long nanos, int count);

  /// Returns monotonic time; from any thread.
  default long nanos() {
    return meter().nanos();
  }
}
