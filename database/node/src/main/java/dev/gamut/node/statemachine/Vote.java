package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Outcome;
import dev.gamut.wire.Result;
import dev.gamut.wire.ReturnedItem;
import java.util.Base64;
import java.util.List;

/// What a partition reports when it has prepared a transaction with ranges or index rows. It is
/// attached to the outcome like a [ReturnedItem], as `RowChange* · (key*)* · reserved u8`.
///
/// @param changes the rows that the transaction's writes in this partition change
/// @param matches for each locked range, the encoded keys of the matching items. A list ends early
///   if it is longer than any transaction permits
/// @param isReserved whether the partition has a reservation for the transaction's ticket
public record Vote(List<RowChange> changes, List<List<Bytes>> matches, boolean isReserved) {
  /// Returns the response to a prepare that was applied with the given version.
  public Result toResult(Version version) {
    ByteWriter out = new ByteWriter();
    out.list(changes, change -> change.write(out));
    out.list(matches, keys -> out.list(keys, out::bytes)).bool(isReserved);
    return new Result.Written(
        ReturnedItem.attach(version, new Outcome.Applied(version), out.take()));
  }

  /// Decodes the outcome of a successful prepare.
  public static Vote of(Outcome.Changed outcome) {
    ByteReader in =
        new ByteReader(Bytes.wrap(Base64.getDecoder().decode(outcome.numbers().getLast())));
    try {
      return new Vote(
          in.list(5, RowChange::read),
          in.list(1, keys -> keys.list(1, ByteReader::bytes)),
          in.bool());
    } catch (MalformedException e) {
      throw new IllegalStateException("a participant's vote cannot be read", e);
    }
  }
}
