package dev.gamut.wire;

import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Level;
import java.util.ArrayList;
import java.util.List;

/// The properties of a request that decide whether a table accepts it: everything but its keys and
/// values. See [RequestRules].
///
/// @param level the first level of the request's chain
/// @param fallbacks the other levels, one bit for each by its ordinal
/// @param quorum 0 for the table's own
/// @param isUndated whether it is a write with the caller's own operation id that does not state
///   the age of its first attempt
public record RequestShape(
    Kind kind, Guard guard, Level.Kind level, int fallbacks, int quorum, boolean isUndated) {
  private static final List<Level.Kind> LEVELS = List.of(Level.Kind.values());

  /// The operation. The ordinals are part of the wire format, see [TableUse].
  public enum Kind {
    /// An operation of the cluster itself, or one that does not concern items.
    OTHER,
    GET,
    SCAN,
    /// A scan between two partition keys, or a descending scan of several. Only clients can tell it
    /// from a [#SCAN].
    RANGE_SCAN,
    QUERY,
    READ_CHANGES,
    TRANSACTION,
    PUT,
    DELETE,
    /// Adds one unbounded amount to an item that is a number.
    ADD,
    /// An update of an item whose value is a number, which also sets its time to live.
    EXPIRING_NUMBER_UPDATE,
    /// Any other change of an item that is a number.
    NUMBER_UPDATE,
    /// Changes fields of a document.
    FIELD_UPDATE,
    /// A transaction that is one log entry of a table with one partition.
    BATCH,
    /// A write of one item that has a condition on fields, or returns the item.
    EXTENDED_WRITE;

    public boolean isUpdate() {
      return this == ADD
          || this == EXPIRING_NUMBER_UPDATE
          || this == NUMBER_UPDATE
          || this == FIELD_UPDATE;
    }

    /// Returns whether requests of this kind write a single item.
    public boolean isWrite() {
      return this == PUT || this == DELETE || this == EXTENDED_WRITE || isUpdate();
    }

    public boolean isScan() {
      return this == SCAN || this == RANGE_SCAN;
    }
  }

  /// The class of a write's condition. The ordinals are part of the wire format.
  public enum Guard {
    NONE,
    /// The write carries the causal context of an earlier read, and replaces the values that the
    /// read saw.
    CONTEXT,
    /// A condition on the item's presence, version or value.
    CONDITION,
    FENCE;

    /// Returns whether replicas can apply the write without agreeing on the item's current state.
    public boolean isPlain() {
      return this == NONE || this == CONTEXT;
    }

    private static Guard of(Condition condition) {
      return switch (condition) {
        case Condition.Always unused -> NONE;
        case Condition.Seen unused -> CONTEXT;
        case Condition.Fenced unused -> FENCE;
        case Condition.Absent unused -> CONDITION;
        case Condition.Present unused -> CONDITION;
        case Condition.VersionIs unused -> CONDITION;
        case Condition.ValueIs unused -> CONDITION;
      };
    }
  }

  /// Returns the shape of a request as a node receives it.
  public static RequestShape of(Request request) {
    Envelope envelope = request.envelope();
    RequestShape shape = of(request.operation(), envelope.level(), envelope.quorum());
    return envelope.attempts().ageNanos() >= WriteRetryHistory.AGE_UNKNOWN
        ? shape.undated()
        : shape;
  }

  public static RequestShape of(Operation operation, Level level, int quorum) {
    Kind kind = kindOf(operation);
    Guard guard =
        operation instanceof Operation.Write write ? Guard.of(write.condition()) : Guard.NONE;
    // Readers of a change feed never choose its level.
    return of(kind, guard, kind == Kind.READ_CHANGES ? Level.OF_TABLE : level, quorum);
  }

  public static RequestShape of(Kind kind, Guard guard, Level level, int quorum) {
    List<Level.Rung> rungs = level.rungs();
    int fallbacks = 0;
    for (int i = 1; i < rungs.size(); i++) {
      fallbacks |= 1 << rungs.get(i).kind().ordinal();
    }
    return new RequestShape(kind, guard, rungs.getFirst().kind(), fallbacks, quorum, false);
  }

  private static Kind kindOf(Operation operation) {
    return switch (operation) {
      case Operation.Get unused -> Kind.GET;
      case Operation.Write write -> write.shapeKind();
      case Operation.Scan unused -> Kind.SCAN;
      case Operation.Query unused -> Kind.QUERY;
      case Operation.ReadChanges unused -> Kind.READ_CHANGES;
      case Operation.OfTransaction(TransactionRequest.Commit unused) -> Kind.TRANSACTION;
      case Operation.OfTransaction(TransactionRequest.Batch unused) -> Kind.BATCH;
      default -> Kind.OTHER;
    };
  }

  static Kind kindOf(DocumentChange change) {
    if (!change.isOfNumber()) {
      return Kind.FIELD_UPDATE;
    }
    if (change.ttlMillis() != 0) {
      return Kind.EXPIRING_NUMBER_UPDATE;
    }
    return change.isOneAmount() ? Kind.ADD : Kind.NUMBER_UPDATE;
  }

  /// Returns a copy for a write whose caller supplied the operation ID, but not the time since its
  /// first attempt; see [#isUndated].
  public RequestShape undated() {
    return new RequestShape(kind, guard, level, fallbacks, quorum, true);
  }

  /// Returns the first level, followed by the fallbacks.
  public List<Level.Kind> levels() {
    if (fallbacks == 0) {
      return List.of(level);
    }
    List<Level.Kind> all = new ArrayList<>(List.of(level));
    LEVELS.stream().filter(each -> (fallbacks & (1 << each.ordinal())) != 0).forEach(all::add);
    return all;
  }
}
