package dev.gamut.commands.faults.client;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractTableSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sends the contract test's plain gets and puts through the Redis protocol, and its other requests
/// for keys through another driver. It does not read whole tables, because a Redis database has
/// internal items, and its strings are not indexed.
public final class RedisDriver implements Driver {
  /// The prefix of a plan whose only table is [#TABLE].
  public static final String PREFIX = "redis-";

  /// The table that must be the first Redis database.
  public static final String TABLE = PREFIX + 0;

  private final Driver other;
  private final RedisApi redis;

  /// @param other a driver for the same node
  public RedisDriver(
      Driver other, NodeClientPorts node, @Nullable FaultTestCredentials login, Duration deadline) {
    this.other = other;
    redis = new RedisApi(() -> node, List.of(TABLE), login, deadline);
  }

  @Override
  public String name() {
    return "redis@" + node();
  }

  @Override
  public String node() {
    return other.node();
  }

  @Override
  public ContractResult call(Request request) {
    return switch (request) {
      case Request.Read read
          when read.keys().isEmpty() && read.path() != Request.Path.LOST_VALUES ->
          ContractResult.UNSUPPORTED;
      case Request.Read read when isPlainGet(read) -> get(read.keys().getFirst());
      case Request.Write write when isPlainPut(write) -> set(write.mutations().getFirst());
      case Request.Command command when !new ContractTableSettings(command.options()).isOrdered() ->
          ContractResult.UNSUPPORTED;
      default -> other.call(request);
    };
  }

  private static boolean isPlainGet(Request.Read read) {
    return read.path() == Request.Path.GET
        && read.session() == null
        && read.quorum() == 0
        && read.level().matches("|linearizable");
  }

  private static boolean isPlainPut(Request.Write write) {
    Request.Mutation first = write.mutations().getFirst();
    return write.equals(
            new Request.Write(TABLE, Request.Form.SINGLE, List.of(first), 0, null, null))
        && first.action() == Request.Action.PUT
        && first.guard() == Request.Guard.NONE;
  }

  private ContractResult get(String key) {
    FaultTestResponse response = redis.read(TABLE, key);
    if (!response.isAcknowledged()) {
      return ContractResult.of(ContractStatus.UNAVAILABLE, "GET was " + response);
    }
    return found(key, response.text());
  }

  private ContractResult set(Request.Mutation put) {
    List<String> command = new ArrayList<>(List.of("SET", put.key(), put.value()));
    if (put.ttlMillis() > 0) {
      command.addAll(List.of("PX", Long.toString(put.ttlMillis())));
    }
    FaultTestResponse response = redis.send(TABLE, command);
    if (response.isAcknowledged()) {
      return found(put.key(), "");
    }
    return ContractResult.of(
        response.outcome() == FaultTestResponse.Outcome.UNKNOWN
            ? ContractStatus.UNKNOWN
            : ContractStatus.UNAVAILABLE,
        "SET was " + response);
  }

  private static ContractResult found(String key, @Nullable String text) {
    List<ContractResult.Value> values =
        text == null ? List.of() : List.of(new ContractResult.Value(text, ""));
    return ContractResult.ok(
        List.of(new ContractResult.Item(key, ContractStatus.OK, values, "", null)), "");
  }
}
