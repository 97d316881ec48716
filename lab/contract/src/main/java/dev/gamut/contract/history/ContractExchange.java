package dev.gamut.contract.history;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request and its result. No two times in a history are equal.
///
/// @param node the entry node
/// @param session the number of the session, or 0; the calls of a session do not overlap
/// @param basis the call that supplied this one's context, version or feed position
public record ContractExchange(
    String driver,
    String node,
    long session,
    Request request,
    ContractResult result,
    long start,
    long end,
    @Nullable ContractExchange basis) {
  /// Returns the outcome for one key.
  public ContractResult.Item item(String key) {
    for (ContractResult.Item item : result.items().reversed()) {
      if (item.key().equals(key)) {
        return item;
      }
    }
    return new ContractResult.Item(key, result.status(), List.of(), "", null);
  }

  /// Returns the first outcome of a key that is not a success, or else the outcome of the call.
  public ContractResult.Item firstFailure() {
    return keys().stream()
        .map(this::item)
        .filter(item -> item.status() != ContractStatus.OK)
        .findFirst()
        .orElseGet(() -> item(""));
  }

  /// Returns the table that the request names, or an empty string.
  public String table() {
    return switch (request) {
      case Request.Read read -> read.table();
      case Request.Write write -> write.table();
      case Request.Command command -> command.table();
      default -> "";
    };
  }

  /// Returns an option of a command, or an empty string.
  public String option(String name) {
    return request instanceof Request.Command command
        ? command.options().getOrDefault(name, "")
        : "";
  }

  /// Returns whether this is one of these commands, whatever its outcome.
  public boolean requests(Request.Verb... verbs) {
    return request instanceof Request.Command command
        && Arrays.asList(verbs).contains(command.verb());
  }

  /// Returns whether this is one of these commands, and may have taken effect.
  public boolean mayHaveRun(Request.Verb... verbs) {
    return requests(verbs) && (result.isOk() || result.status() == ContractStatus.UNKNOWN);
  }

  /// Returns whether this is a read on that path.
  public boolean reads(Request.Path path) {
    return request instanceof Request.Read read && read.path() == path;
  }

  /// Returns whether this read must see the writes of every site (guarantees 11 and 20).
  public boolean readsEverySite() {
    return reads(Request.Path.EXPORT) || reads(Request.Path.SNAPSHOT);
  }

  /// Returns whether this reads [Request#LOSSES] or [Request#CONFLICTS].
  public boolean lists(String list) {
    return request instanceof Request.Read read
        && read.path() == Request.Path.LOST_VALUES
        && read.argument().equals(list);
  }

  /// Returns the time after which every write is in the feed that this poll starts.
  public long feedStart() {
    return request instanceof Request.Read read && read.argument().equals(Request.NOW)
        ? end
        : -ContractEnvironment.NEVER;
  }

  /// Returns the keys that the request names.
  public List<String> keys() {
    return switch (request) {
      case Request.Read read -> read.keys();
      case Request.Write write -> write.mutations().stream().map(Request.Mutation::key).toList();
      default -> List.of();
    };
  }

  /// Returns the part of a transaction that writes another table, if there is one.
  public Request.@Nullable Witness witness() {
    return request instanceof Request.Write write ? write.witness() : null;
  }

  /// Returns whether this is a forced command that may have proceeded without some nodes.
  public boolean mayHaveUsedForce() {
    return !option(Request.FORCE).isEmpty()
        && (result.status() == ContractStatus.UNKNOWN || !result.items().isEmpty());
  }

  /// Returns whether this acquires, releases or inspects a lock.
  public boolean usesLock() {
    return request instanceof Request.Acquire
        || request instanceof Request.Release
        || !option("lock").isEmpty();
  }

  /// Returns whether this is a query of the global index.
  public boolean queriesGlobalIndex() {
    return request instanceof Request.Read read
        && read.argument().equals(TableCallHistory.GLOBAL_INDEX);
  }
}
