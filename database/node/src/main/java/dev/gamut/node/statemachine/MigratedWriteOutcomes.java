package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.model.CallerWrites;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Cutover;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.WriteName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Transfers the outcomes of earlier writes to the target table of a migration, so that no write is
/// applied twice.
///
/// A page is `fences bytes · outcomes · returned items`. Only the first page of a partition can
/// contain fencing tokens. Outcomes are encoded by [DeduplicationTable#writeFrom], and the items
/// that their writes returned by [ReturningWrites#appendTo].
///
/// After a migration, the outcome of a retry is *unknown* if:
///
/// - The target table rejects such writes.
/// - It precedes the latest 4,096 numbered writes of a leaderless or multi-leader partition.
/// - It increments a leaderless counter whose replaced table was dropped.
/// - It returns its item, and the table has been leaderless or multi-leader since it was applied.
/// - Two merged partitions received different requests with its ID.
public final class MigratedWriteOutcomes {
  /// How long a migration's target table retains the write outcomes of a leaderless source table.
  /// Leaderless replicas do not know when a client's ID expires, so this exceeds the lifetime of
  /// any ID.
  private static final long RETENTION_MILLIS = 2 * 86_400_000L;

  /// A reserved client ID that records which expired clients may have lost their outcomes in a
  /// table. The expiration times of those clients' IDs serve as its write numbers. They can thus be
  /// stored, exchanged and migrated like any other write numbers.
  public static final long EVICTED_IDS = WriteName.OWN_CLIENT_MIN - 1;

  /// An offset that turns a client ID into the ID under which all write numbers that the client has
  /// attempted are listed, including those of writes that were not applied.
  public static final long ATTEMPTED = 1L << 62;

  private MigratedWriteOutcomes() {}

  /// Returns the name to look up to learn whether a replaced table may have dropped the outcomes of
  /// an operation's client as expired. It consists of the reserved client `EVICTED_IDS` and, as the
  /// write number, the expiration time of the client's ID.
  public static WriteName evictionOf(OperationId id) {
    return new WriteName(EVICTED_IDS, id.expires().millis());
  }

  /// Adds to a migration's page of outcomes the time up to which the source partition treats client
  /// IDs as expired. Without it, a leaderless target table would accept the retries of such clients
  /// as new writes. The time is encoded as a write number of the reserved client `EVICTED_IDS`.
  static void writeEvictions(DeduplicationTable outcomes, HybridTime now, ByteWriter out) {
    if (outcomes.grantedMillis() > 0) {
      ClientOutcomes evicted = new ClientOutcomes(EVICTED_IDS);
      evicted.expiresAt(HybridTime.ofMillis(now.millis() + RETENTION_MILLIS));
      evicted.forgetBelow(outcomes.grantedMillis() + 1, _ -> {});
      long _ = evicted.write(out.varint(EVICTED_IDS), 0, 1, _ -> true, _ -> 0);
    }
  }

  /// How a target table combines a page of transferred outcomes with those that it already has.
  public enum Rule {
    /// Merges the two outcomes of a write. Used if the target table has a
    /// [dev.gamut.model.TableIdentity], which makes their fingerprints comparable.
    MERGE,
    /// Replaces the known outcome unless it is an abort, in a migration that release 0.4.0 started.
    OVERWRITE,
    /// Like [#OVERWRITE], but discards the request fingerprints. Used if the target table orders
    /// its keys differently, because its requests then have other fingerprints.
    OVERWRITE_WITHOUT_FINGERPRINTS;

    /// Returns the outcome to store for a write when a migration transfers the outcome `sent`, and
    /// the target table already has `known`. Returns null to keep `known`.
    @Nullable MigratedWriteOutcome combine(
        @Nullable MigratedWriteOutcome known, MigratedWriteOutcome sent) {
      if (this == MERGE) {
        return known == null ? sent : known.merge(sent);
      }
      if (known != null && known.outcome() instanceof Outcome.Aborted) {
        return null;
      }
      return this == OVERWRITE
          ? sent
          : new MigratedWriteOutcome(sent.outcome(), RequestFingerprints.ANY);
    }
  }

  /// Returns the encoded fencing tokens at the start of a page of outcomes that a migration
  /// transfers.
  static Bytes fencesOf(Bytes page) {
    try {
      return new ByteReader(page).bytes();
    } catch (MalformedException e) {
      throw new IllegalStateException("what another partition knows cannot be read", e);
    }
  }

  /// Imports a page from a source table: adds its outcomes to those of the target table, and passes
  /// its fencing tokens to `fences`.
  ///
  /// @return the returned items in the page, which only a table with ordered writes imports
  public static Bytes adopt(
      Bytes page, Rule rule, DeduplicationTable outcomes, Consumer<FencingTokens> fences) {
    try {
      ByteReader in = new ByteReader(page);
      fences.accept(PartitionFencingTokens.decode(in.bytes()));
      outcomes.adopt(in, rule);
      return in.rest();
    } catch (MalformedException e) {
      throw new IllegalStateException("what another partition knows cannot be read", e);
    }
  }

  /// Encodes the write outcomes and fencing tokens of a leaderless replica as pages for the target
  /// table of a migration.
  ///
  /// @param inherited the outcomes that the replica has inherited, if its table has replaced
  ///   another
  /// @param fences the fencing tokens that the replica has inherited
  /// @param table the replica's table
  public static List<Bytes> pages(
      DeduplicationTable inherited,
      Bytes fences,
      List<CallerWrites> recent,
      TableSpec table,
      Paging paging) {
    DeduplicationTable remembered = new DeduplicationTable(Bytes.EMPTY);
    HybridTime expires = HybridTime.ofMillis(paging.nowMillis() + RETENTION_MILLIS);
    recent.forEach(caller -> remembered.adopt(caller, write -> outcome(write, table), expires));
    List<Bytes> pages = new ArrayList<>();
    for (DeduplicationTable each :
        inherited.clientCount() == 0 ? List.of(remembered) : List.of(inherited, remembered)) {
      WriteName from = WriteName.NONE;
      do {
        ByteWriter out = new ByteWriter().bytes(pages.isEmpty() ? fences : Bytes.EMPTY);
        from = each.writeFrom(from, paging.sizeMax(), _ -> true, out);
        pages.add(out.take());
      } while (!from.isNone());
    }
    return pages;
  }

  private static MigratedWriteOutcome outcome(CallerWrites.Write write, TableSpec table) {
    // A migration that release 0.4.0 started would not recognize these fingerprints.
    boolean isCompared = Cutover.of(table) != null;
    boolean isValueKnown = write.valueHash() != CallerWrites.UNKNOWN_VALUE;
    // The total that was returned for a counter update is not retained.
    boolean isUnknown =
        table.quorums().conflict() == ConflictPolicy.COUNTER || (isCompared && !isValueKnown);
    return new MigratedWriteOutcome(
        isUnknown
            ? new Outcome.Unknown(Outcome.Cause.FORGOTTEN)
            : new Outcome.Applied(write.version()),
        isCompared && isValueKnown
            ? RequestFingerprints.ofHashes(write.keyHash(), write.valueHash())
            : RequestFingerprints.NONE);
  }

  /// The parameters for encoding a leaderless replica's write outcomes for a migration: the page
  /// size, and the time from which the target table retains them.
  ///
  /// @param sizeMax the approximate maximum size of a page, in bytes
  public record Paging(int sizeMax, long nowMillis) {}
}
