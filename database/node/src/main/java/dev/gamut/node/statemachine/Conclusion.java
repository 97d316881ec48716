package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Outcome;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes a write or transaction in the coordinator's log also the decision of a commit attempt that
/// has prepared ranges or index rows. The entry releases the attempt's locks in this partition, and
/// is then executed like any other. The attempt commits if that changes exactly the expected rows.
///
///     attempt id · term varint · partition varint* · RowChange* · (0 | 1 · Outcome.Aborted)
///
/// @param term the term in which the attempt ran. In any other term the entry has no effect,
///   because another leader may have told the participants that the attempt has aborted
/// @param others the other partitions that have prepared the attempt
/// @param changes the rows that the entry's own writes are expected to change
/// @param refusal if not null, the outcome to store instead of writing anything
public record Conclusion(
    TransactionId attempt,
    long term,
    List<PartitionId> others,
    List<RowChange> changes,
    Outcome.@Nullable Aborted refusal) {
  /// The result of an entry that would change other index rows than its attempt has prepared, or
  /// that is blocked or outdated. Nothing is changed, and the leader starts another attempt.
  public static final Result.Refused REPLAN =
      Result.Refused.forNow(Result.Reason.RECOVERING, "the item's index entries have changed");

  void write(ByteWriter out) {
    attempt.writeTo(out);
    out.varint(term).list(others, each -> out.varint(each.value()));
    out.list(changes, change -> change.write(out)).optional(refusal, why -> why.write(out));
  }

  static Conclusion read(ByteReader in) throws MalformedException {
    return new Conclusion(
        TransactionId.read(in),
        in.varint(),
        in.list(1, PartitionId::read),
        in.list(5, RowChange::read),
        in.bool() ? readRefusal(in) : null);
  }

  private static Outcome.Aborted readRefusal(ByteReader in) throws MalformedException {
    if (Outcome.read(in) instanceof Outcome.Aborted why) {
      return why;
    }
    throw new MalformedException("a commit attempt is refused with another outcome");
  }
}
