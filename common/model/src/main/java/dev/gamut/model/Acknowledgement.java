package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import java.util.Arrays;
import java.util.List;

/// The point at which a single-leader table acknowledges a write, which determines what a failover
/// can lose. Immutable.
///
/// ```java
/// TableSpec.singleLeader("events").with(Acknowledgement.ASYNC);
/// TableSpec.singleLeader("orders").with(Acknowledgement.SYNC.orContinue());
/// ```
///
/// @param syncReplicas for [Mode#SEMI_SYNC], the number of followers that must have a write. The
///   minimum is half of all replicas, rounded down, and 0 stands for that minimum until the replica
///   count is known. Always 0 for the other modes
/// @param goesOn whether writes continue with a majority, as their receipts show, while too few
///   replicas are reachable for the mode. If false, such writes are rejected
public record Acknowledgement(Mode mode, int syncReplicas, boolean goesOn) {
  private static final String REFUSE = "refuse";
  private static final String GO_ON = "go-on";

  /// The default: semi-synchronous replication to half of the replicas, so that a failover loses no
  /// writes. Tables with other strategies also have this value, and ignore it.
  public static final Acknowledgement NONE = new Acknowledgement(Mode.SEMI_SYNC, 0, false);

  /// Asynchronous replication, see [Mode#ASYNC].
  public static final Acknowledgement ASYNC = new Acknowledgement(Mode.ASYNC, 0, false);

  /// Synchronous replication to all replicas, see [Mode#SYNC].
  public static final Acknowledgement SYNC = new Acknowledgement(Mode.SYNC, 0, false);

  /// The durability of a write at the time it is acknowledged.
  public enum Mode {
    /// The write is durable on the leader. A failover can lose the latest writes, and reports each
    /// one that it loses.
    ASYNC,
    /// The write is durable on the leader and on enough followers to form at least a majority. A
    /// failover loses no writes.
    SEMI_SYNC,
    /// The write is durable on all replicas.
    SYNC;

    /// Returns the name used on the command line and in JSON, such as `semi-sync`.
    public String label() {
      return Text.label(this);
    }

    /// Parses the [#label] of a mode.
    ///
    /// @throws IllegalArgumentException if the mode is unknown; the message lists the valid ones
    public static Mode parse(String text) {
      String said = Text.asciiLowerCase(text.strip());
      List<String> known = Arrays.stream(values()).map(Mode::label).toList();
      int index = known.indexOf(said);
      Invariant.require(
          index >= 0,
          "unknown acknowledgement mode '%s': expected one of %s",
          text,
          String.join(", ", known));
      return values()[index];
    }
  }

  public Acknowledgement {
    Invariant.requireGiven(mode, "mode");
    Invariant.require(
        syncReplicas >= 0 && syncReplicas < Limits.REPLICA_COUNT_MAX,
        "invalid number of sync replicas %d: a partition has at most %d followers",
        syncReplicas,
        Limits.REPLICA_COUNT_MAX - 1);
    Invariant.require(
        mode == Mode.SEMI_SYNC || syncReplicas == 0,
        "sync replicas apply only to semi-sync, not to %s: omit the option, or choose semi-sync",
        mode.label());
    Invariant.require(
        mode != Mode.ASYNC || !goesOn,
        "async does not wait for other replicas, so it never has too few%s",
        ": omit the option for too few replicas, or choose semi-sync or sync");
  }

  /// Returns semi-synchronous replication that waits for the given number of followers.
  public static Acknowledgement semiSync(int syncReplicas) {
    return new Acknowledgement(Mode.SEMI_SYNC, syncReplicas, false);
  }

  /// Parses the acknowledgement options of a table.
  ///
  /// @param acknowledge the label of a mode; empty for semi-sync
  /// @param syncReplicas the number of followers to wait for; 0 for the default
  /// @param whenTooFew `reject` or `continue`; empty for `reject`
  /// @throws IllegalArgumentException if an argument is invalid; the message lists the valid values
  public static Acknowledgement parse(String acknowledge, int syncReplicas, String whenTooFew) {
    Mode mode = acknowledge.isEmpty() ? Mode.SEMI_SYNC : Mode.parse(acknowledge);
    return new Acknowledgement(mode, syncReplicas, !whenTooFew.isEmpty() && goesOn(whenTooFew));
  }

  /// Returns how writes are handled while too few replicas are reachable, in the form of JSON
  /// output: `refuse` for `reject`, or `go-on` for `continue`.
  public String whenTooFew() {
    return goesOn ? GO_ON : REFUSE;
  }

  /// Returns true for `continue` or `go-on`, and false for `reject` or `refuse`.
  ///
  /// @throws IllegalArgumentException for any other string
  public static boolean goesOn(String whenTooFew) {
    String stored = TableOption.storedWord(whenTooFew);
    Invariant.require(
        List.of(REFUSE, GO_ON).contains(stored),
        "'%s' is not a valid action for too few reachable replicas: expected reject or continue",
        whenTooFew);
    return stored.equals(GO_ON);
  }

  /// Returns a copy with which writes continue with a majority while too few replicas are reachable
  /// for the mode.
  ///
  /// @throws IllegalArgumentException if the mode is [Mode#ASYNC]
  public Acknowledgement orContinue() {
    return goingOn(true);
  }

  /// Returns the same as [#orContinue].
  ///
  /// @deprecated use [#orContinue]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public Acknowledgement orGoOn() {
    return orContinue();
  }

  /// The same in another mode, which has its usual number of sync replicas.
  Acknowledgement with(Mode other) {
    return new Acknowledgement(other, mode == other ? syncReplicas : 0, goesOn);
  }

  Acknowledgement with(int otherSyncReplicas) {
    return new Acknowledgement(mode, otherSyncReplicas, goesOn);
  }

  Acknowledgement goingOn(boolean nowGoesOn) {
    return new Acknowledgement(mode, syncReplicas, nowGoesOn);
  }

  /// Returns whether a failover can lose acknowledged writes.
  public boolean canLose() {
    return mode == Mode.ASYNC;
  }

  /// Returns how many of `replicaCount` replicas, including the leader, have a write before it is
  /// acknowledged.
  public int copies(int replicaCount) {
    return switch (mode) {
      case ASYNC -> 1;
      case SEMI_SYNC -> 1 + (syncReplicas == 0 ? replicaCount / 2 : syncReplicas);
      case SYNC -> replicaCount;
    };
  }

  /// The same for a table of this strategy that has so many replicas, 0 while that is left open.
  Acknowledgement within(StrategyKind strategy, int replicaCount) {
    if (strategy != StrategyKind.SINGLE_LEADER) {
      Invariant.require(
          equals(NONE),
          "the acknowledgement mode applies only to single-leader tables, not to %s tables",
          strategy.label());
      return this;
    }
    if (mode != Mode.SEMI_SYNC || replicaCount == 0) {
      return this;
    }
    int half = replicaCount / 2;
    if (syncReplicas == 0) {
      return new Acknowledgement(mode, half, goesOn);
    }
    Invariant.require(
        syncReplicas >= half,
        "the leader and %d sync replicas are not a majority of %d replicas, so a failover"
            + " could lose acknowledged writes: specify %d or more, or async if that is"
            + " acceptable",
        syncReplicas,
        replicaCount,
        half);
    Invariant.require(
        syncReplicas < replicaCount,
        "%d sync replicas are too many for a table with %d replicas, including the leader:"
            + " the maximum is %d",
        syncReplicas,
        replicaCount,
        replicaCount - 1);
    return this;
  }

  /// Returns a copy for a table whose replica count changes. If the number of sync replicas was
  /// half of the replicas, it remains half.
  ///
  /// @param before the previous replica count
  public Acknowledgement resized(int before) {
    boolean isHalf = mode == Mode.SEMI_SYNC && syncReplicas == before / 2;
    return isHalf ? new Acknowledgement(mode, 0, goesOn) : this;
  }

  /// Serializes this value as `mode u8 · sync replicas u8 · goes on u8`.
  public void write(ByteWriter out) {
    out.u8(mode.ordinal()).u8(syncReplicas).bool(goesOn);
  }

  public static Acknowledgement read(ByteReader in) throws MalformedException {
    Mode mode = in.constant("acknowledgement", Mode.values());
    return in.valid(
        "an acknowledgement", each -> new Acknowledgement(mode, each.u8(), each.bool()));
  }
}
