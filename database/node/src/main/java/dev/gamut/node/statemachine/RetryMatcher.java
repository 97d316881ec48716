package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Version;
import dev.gamut.model.CallerWrites;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Distinguishes a retry from a different request that reuses its operation id, by comparing the
/// request with the fingerprint that is stored with the outcome.
///
/// In a migrated table the request is first translated to the table's [TableIdentity], so the
/// comparison also holds for inherited outcomes, after any number of migrations.
public final class RetryMatcher {
  private final PartitionDescriptor descriptor;
  private final DeduplicationTable outcomes;
  private @Nullable TableIdentity identity;
  private PartitionBy order = PartitionBy.HASH;

  public RetryMatcher(PartitionDescriptor descriptor, DeduplicationTable outcomes) {
    this.descriptor = descriptor;
    this.outcomes = outcomes;
  }

  /// Sets the table's identity and key order, which never change. Call it before applying entries.
  public void setTable(TableSpec table) {
    identity = TableIdentity.recorded(table);
    order = table.partitionBy();
  }

  /// Returns the fingerprint to store with the outcome of a command.
  int fingerprint(Command command, LogEntry entry) {
    Operation operation = command.operation();
    if (operation instanceof Operation.OfTransaction(var request) && request.request() != 0) {
      return request.fingerprints().isEmpty()
          ? request.request()
          : request.fingerprints().getFirst();
    }
    Operation translated = translate(operation);
    if (command.hasRevisedRules()) {
      return RequestFingerprints.of(RequestFingerprints.withoutTableSettings(translated));
    }
    // Most writes end here, and need not be encoded again.
    return translated.equals(operation) && command.conclusion() == null
        ? RequestFingerprints.of(entry.payload())
        : RequestFingerprints.of(translated);
  }

  /// Returns whether the outcome stored under an id has this fingerprint.
  public boolean hasFingerprint(OperationId id, int fingerprint) {
    return outcomes.fingerprint(id) == fingerprint;
  }

  /// Returns the fingerprint of a prepared transaction's request, as a list of at most one. A
  /// participant sends it when it asks the coordinator to abort the transaction, and the
  /// coordinator stores it with the abort, in order to recognize retries.
  ///
  /// The list is empty if no fingerprint is stored, or if it is merely the checksum of the encoded
  /// request, which would not match a retry after a migration.
  public List<Integer> fingerprintsOf(PreparedTransaction prepared) {
    int stored = outcomes.fingerprint(prepared.operation());
    return stored == RequestFingerprints.NONE || stored == prepared.request()
        ? List.of()
        : List.of(stored);
  }

  /// Returns whether the outcome stored under a command's id belongs to a different request.
  boolean isReused(Command command) {
    return isReused(command.id(), command.operation());
  }

  /// Returns whether the outcome stored under an id belongs to a different request.
  public boolean isReused(OperationId id, Operation operation) {
    int stored = outcomes.fingerprint(id);
    return stored != RequestFingerprints.NONE
        && stored != RequestFingerprints.ANY
        && !Defect.KNOW_REPETITION_BY_ID.isPlanted()
        && !(operation instanceof Operation.OfTransaction && isIncomparable(outcomes.stored(id)))
        && forms(operation).stream().noneMatch(form -> candidates(form).contains(stored));
  }

  private List<Operation> forms(Operation operation) {
    return identity == null
        ? List.of(operation)
        : RetryTtlVariants.forms(operation, descriptor.table(), identity.ttls());
  }

  /// Returns whether an outcome belongs to a transaction that committed before a migration which
  /// release 0.4.0 started. Its fingerprint cannot be compared, because it covers a table ID that
  /// is no longer known. Only the operation ID then identifies a retry.
  private boolean isIncomparable(@Nullable Outcome outcome) {
    Version written = outcome == null ? null : outcome.written();
    if (written == null || written.dot().origin() == descriptor.origin()) {
      return false;
    }
    return identity == null
        || written.dot().origin() < identity.firstOrigin()
        || Defect.COMMIT_BY_INHERITED_OUTCOME.isPlanted();
  }

  /// Returns every fingerprint that an earlier attempt at an operation may have stored. There are
  /// several because command formats 1 and 6 compute it differently, and each leader chooses the
  /// format by what it knows of the other nodes.
  private List<Integer> candidates(Operation operation) {
    List<Integer> candidates = new ArrayList<>();
    if (operation instanceof Operation.OfTransaction(var request) && request.request() != 0) {
      // A transaction step that carries no fingerprints stores the checksum of its request.
      candidates.add(request.request());
      candidates.addAll(request.fingerprints());
      return candidates;
    }
    Operation translated = translate(operation);
    candidates.add(RequestFingerprints.of(translated));
    candidates.add(RequestFingerprints.of(RequestFingerprints.withoutTableSettings(translated)));
    if (identity != null) {
      candidates.addAll(earlierLayoutFingerprints(operation, translated));
    }
    return candidates;
  }

  /// Returns the fingerprints that an attempt at an operation would have stored before a migration,
  /// if the table had another layout then: it was leaderless, or the transaction spanned several
  /// partitions.
  private List<Integer> earlierLayoutFingerprints(Operation operation, Operation translated) {
    if (translated instanceof Operation.OfTransaction(TransactionRequest.Decide alone)) {
      return RequestFingerprints.ofTransaction(alone.steps());
    }
    if (!(operation instanceof Operation.Write write)) {
      return List.of();
    }
    Value value = write.unorderedValue();
    return value == null ? List.of() : leaderlessFingerprints(write.encodedKey(), value);
  }

  private List<Integer> leaderlessFingerprints(Bytes encodedKey, Value value) {
    List<Integer> fingerprints = new ArrayList<>();
    for (PartitionBy earlier : PartitionBy.values()) {
      int keyHash = TableIdentity.reencode(encodedKey, order, earlier).hashCode();
      fingerprints.add(RequestFingerprints.ofHashes(keyHash, CallerWrites.hash(value)));
    }
    return fingerprints;
  }

  private Operation translate(Operation operation) {
    TableIdentity first = identity;
    if (first == null) {
      return operation;
    }
    return switch (operation) {
      case Operation.Write write when first.order() != order ->
          write.at(first.translate(order, write.encodedKey()));
      case Operation.OfTransaction(TransactionRequest.Decide alone) -> {
        List<Step> steps = alone.steps().stream().map(s -> s.translate(order, first)).toList();
        yield new Operation.OfTransaction(new TransactionRequest.Decide(steps));
      }
      default -> operation;
    };
  }
}
