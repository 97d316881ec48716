package dev.gamut.gateway;

import dev.gamut.admin.TableText;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import org.jspecify.annotations.Nullable;

/// Adds the number of replicas that a call needs to its `unavailable` errors, which otherwise
/// report only how many responded.
final class QuorumErrorDetails {
  private QuorumErrorDetails() {}

  /// Returns whether a reply, or any reply in a batch, is an `unavailable` error.
  static boolean isUnavailable(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure failure) -> failure.reason() == Failure.Reason.UNAVAILABLE;
      case Reply.Many many -> many.replies().stream().anyMatch(QuorumErrorDetails::isUnavailable);
      default -> false;
    };
  }

  /// Returns the reply with the required number of replicas, if known, added to its `unavailable`
  /// errors.
  static Reply explained(Call call, Reply reply, Catalog catalog) {
    String need = need(call, catalog);
    return need == null ? reply : with(need, reply);
  }

  private static Reply with(String need, Reply reply) {
    if (reply instanceof Reply.Many many) {
      return new Reply.Many(many.replies().stream().map(each -> with(need, each)).toList());
    }
    return reply instanceof Reply.Failed(Failure failure) && isUnavailable(reply)
        ? new Reply.Failed(new Failure(failure.reason(), need + "; " + failure.message()))
        : reply;
  }

  private static @Nullable String need(Call call, Catalog catalog) {
    return switch (call) {
      case Call.Named named -> need(named.write(), catalog);
      case Call.Get get -> read(catalog.table(get.table()), get.terms());
      case Call.GetMany many -> read(catalog.table(many.table()), many.terms());
      case SelectiveRead selective -> need(selective.read(), catalog);
      case Call.Scan scan -> scan(catalog.table(scan.table()), scan.terms());
      case Call.ItemWrite write -> needOfWrite(write, catalog.table(write.table()));
      default -> null;
    };
  }

  private static @Nullable String needOfWrite(Call.ItemWrite write, @Nullable Table table) {
    return switch (write) {
      case Call.SingleWrite one -> write(table, one.condition());
      case Call.Transact transact ->
          table != null && transact.parts().stream().noneMatch(RangePart::modifies)
              ? words("consistent read", table.spec(), copies(table.spec()))
              : write(table, new Condition.Always());
      // Each entry has its own condition, and so its own quorum.
      case Call.PutMany _ -> null;
    };
  }

  private static @Nullable String read(@Nullable Table table, ReadTerms terms) {
    if (table == null) {
      return null;
    }
    int needed = readers(table.spec(), terms.level().rungs().getLast().kind());
    return needed == 0 ? null : words("read", table.spec(), needed);
  }

  /// Returns how many replicas a read at a consistency level needs, or 0 if any single one may
  /// suffice.
  private static int readers(TableSpec spec, Level.Kind level) {
    Quorums quorums = spec.quorums();
    boolean isDecided = !spec.strategy().hasQuorums() || quorums.conditionalOnly();
    int regular = isDecided ? majority(spec) : GuaranteedCopies.regularReaders(spec);
    return switch (level) {
      case OF_TABLE ->
          isDecided
              ? majority(spec)
              : quorums.isRegular(quorums.read(), spec.replicaCount())
                  ? Math.max(quorums.read(), regular)
                  : quorums.read();
      case LINEARIZABLE -> Math.max(majority(spec), quorums.sloppy() ? 0 : regular);
      case REGULAR, BOUNDED, CAUSAL -> regular;
      case ATOMIC -> Math.max(regular, quorums.write());
      case SESSION, EVENTUAL -> 0;
    };
  }

  /// Describes the replicas that a scan needs. Returns null for a leaderless or multi-leader table,
  /// where a scan can need fewer replicas than a get.
  private static @Nullable String scan(@Nullable Table table, ReadTerms terms) {
    return table != null && !table.spec().strategy().hasQuorums() ? read(table, terms) : null;
  }

  /// Describes the replicas that a write needs, or returns null if the table is unknown. A
  /// conditional write needs a majority, regardless of the table's write quorum.
  private static @Nullable String write(@Nullable Table table, Condition condition) {
    if (table == null) {
      return null;
    }
    TableSpec spec = table.spec();
    boolean hasQuorum =
        spec.strategy().hasQuorums() && condition.ofItem() instanceof Condition.Always;
    return hasQuorum
        ? words("write", spec, spec.quorums().write()) + TableText.formerWrite(spec)
        : words("write", spec, copies(spec));
  }

  /// Returns how many replicas a write that uses Raft or Paxos needs: a majority, or more if a
  /// `single-leader` table requires more acknowledgments.
  private static int copies(TableSpec spec) {
    boolean wantsMore =
        spec.strategy() == StrategyKind.SINGLE_LEADER && !spec.acknowledgement().goesOn();
    int wanted = wantsMore ? spec.acknowledgement().copies(spec.replicaCount()) : 0;
    return Math.max(majority(spec), wanted);
  }

  private static int majority(TableSpec spec) {
    return spec.replicaCount() / 2 + 1;
  }

  private static String words(String what, TableSpec spec, int needed) {
    return Text.format(
        "a %s of table %s needs %d of %d replicas", what, spec.name(), needed, spec.replicaCount());
  }
}
