package dev.gamut.commands.faults.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A plain put or a transaction, with its operation id.
///
/// @param client the client id that the cluster granted
public record Request(String client, long sequence, List<FaultTestWrite> steps) {
  public Request {
    steps = List.copyOf(steps);
  }

  /// Returns a different request with the same operation id.
  public Request reusedFor(List<FaultTestWrite> other) {
    return new Request(client, sequence, other);
  }

  String operationId() {
    return client + "." + sequence;
  }

  /// Returns the only step of a plain put, or null for a transaction.
  FaultTestWrite.@Nullable Put plainPut() {
    return steps.size() == 1 && steps.getFirst() instanceof FaultTestWrite.Put put ? put : null;
  }
}
