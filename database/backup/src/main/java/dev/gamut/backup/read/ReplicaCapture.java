package dev.gamut.backup.read;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads the changed items of a leaderless or multi-leader partition.
///
/// Reading continues while too few replicas are reachable, but may then return an item that is
/// older than one returned before. The *safe* positions, from before the outage, are therefore
/// retained, and read from again once enough replicas are back.
final class ReplicaCapture implements PartitionCapture {
  private static final String SAFE = "/safe";

  private final ChangeCapture capture;
  private final Table table;
  private final PartitionDescriptor partition;
  private final Map<NodeId, Bytes> start;
  private final Map<NodeId, Bytes> safe;
  private final ReplicaPass first;
  private ReplicaPass pass;

  ReplicaCapture(
      ChangeCapture capture,
      Table table,
      PartitionDescriptor partition,
      Map<String, Bytes> positions) {
    this.capture = capture;
    this.table = table;
    this.partition = partition;
    this.start = read(positions, "");
    this.safe = read(positions, SAFE);
    this.first = new ReplicaPass(capture, table, partition, start);
    this.pass = first;
  }

  private Map<NodeId, Bytes> read(Map<String, Bytes> positions, String suffix) {
    Map<NodeId, Bytes> found = new TreeMap<>();
    for (NodeId node : partition.replicas()) {
      Bytes position = positions.get(partition.id() + "/" + node + suffix);
      if (position != null) {
        found.put(node, position);
      }
    }
    return found;
  }

  private Map<String, Bytes> named(Map<NodeId, Bytes> positions, String suffix) {
    Map<String, Bytes> named = new TreeMap<>();
    positions.forEach(
        (node, position) -> named.put(partition.id() + "/" + node + suffix, position));
    return named;
  }

  @Override
  public List<Call> next() {
    List<Call> calls = pass.next();
    if (calls.isEmpty()
        && pass == first
        && first.isComplete()
        && !first.isBroken()
        && !safe.isEmpty()) {
      pass = new ReplicaPass(capture, table, partition, safe);
      return pass.next();
    }
    return calls;
  }

  @Override
  public void accept(List<Reply> replies) throws IOException {
    pass.accept(replies);
  }

  @Override
  public Captured result() {
    if (pass.isBroken() || pass.isComplete()) {
      return Captured.of(named(start, ""), named(pass.positions(), ""), List.of(), pass.isBroken());
    }
    Map<String, Bytes> positions = named(first.positions(), "");
    if (!Defect.CAPTURE_WITHOUT_SAFE_POSITIONS.isPlanted()) {
      positions.putAll(named(safe.isEmpty() ? start : safe, SAFE));
    }
    return Captured.of(
        named(start, ""), positions, List.of(partition.id() + ": " + pass.reason()), false);
  }
}
