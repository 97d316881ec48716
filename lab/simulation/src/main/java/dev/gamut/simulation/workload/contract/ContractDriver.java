package dev.gamut.simulation.workload.contract;

import dev.gamut.base.RandomSource;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.TableCallHistory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Sends the calls of a [ContractLoad] through one node.
///
/// @param pinned a client that reaches only this node, so that every replica coordinates requests
/// @param unpinned a client in the node's site that reaches all nodes and fails over between them
/// @param replicas the replica count that tolerates the disk faults of the run
/// @param feedStarts the position of each table's change feed before the first write
/// @param writes the number of this driver's acknowledged writes, by table
record ContractDriver(
    Driver pinned,
    Driver unpinned,
    int replicas,
    Map<String, String> feedStarts,
    Map<String, Integer> writes,
    RandomSource entropy)
    implements Driver {
  private static final List<Request.Verb> VERBS =
      List.of(
          Request.Verb.CREATE,
          Request.Verb.CREATE_INDEX,
          Request.Verb.DROP_INDEX,
          Request.Verb.ALTER,
          Request.Verb.DESCRIBE);

  @Override
  public String name() {
    return pinned.name();
  }

  @Override
  public String node() {
    return pinned.node();
  }

  @Override
  public ContractResult call(Request request) {
    return switch (request) {
      case Request.Read read -> read(read);
      case Request.Write write -> {
        ContractResult result = either().call(write);
        writes.merge(write.table(), result.isOk() ? 1 : 0, Integer::sum);
        yield result;
      }
      case Request.NewClient _ -> unpinned.call(request);
      case Request.Command command -> run(command);
      default -> ContractResult.UNSUPPORTED;
    };
  }

  private Driver either() {
    return entropy.chance(0.5) ? pinned : unpinned;
  }

  /// Random limits can trim a feed, which reports this only to a reader that has a position.
  private ContractResult read(Request.Read read) {
    return switch (read.path()) {
      case GET, BATCH -> either().call(read);
      case FEED ->
          read.argument().isEmpty()
              ? poll(read.table(), feedStarts.getOrDefault(read.table(), ""))
              : unpinned.call(read);
      default -> unpinned.call(read);
    };
  }

  private ContractResult poll(String table, String position) {
    return unpinned.call(
        new Request.Read(table, Request.Path.FEED, List.of(), position, "", 0, null));
  }

  /// The nodes have no workers for global indexes, and the table ends with the run.
  private ContractResult run(Request.Command command) {
    if (!VERBS.contains(command.verb())
        || command.options().containsValue(TableCallHistory.GLOBAL_INDEX)) {
      return ContractResult.UNSUPPORTED;
    }
    if (command.verb() != Request.Verb.CREATE) {
      return unpinned.call(command);
    }
    Map<String, String> options = new TreeMap<>(command.options());
    options.putIfAbsent("replicas", "" + replicas);
    ContractResult result =
        unpinned.call(new Request.Command(command.table(), command.verb(), options));
    feedStarts.put(command.table(), poll(command.table(), "").token());
    return result;
  }
}
