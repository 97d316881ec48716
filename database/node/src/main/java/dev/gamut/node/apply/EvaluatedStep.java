package dev.gamut.node.apply;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest.Step;
import org.jspecify.annotations.Nullable;

/// The effect of a transaction on one key: its new value, or that it was only read. It is computed
/// before the transaction is decided, and written unchanged afterward.
///
/// The format is `encoded key bytes · flags u8 · end i64 · value`. The last two fields are present
/// only if flagged.
///
/// @param isWritten false for a key that was only read
/// @param next the new value, or null for none
/// @param endMillis the expiration time of an item that was read, that an update leaves to expire
///   as before, or that a put gives an absolute expiration time; [Long#MAX_VALUE] if the item does
///   not expire, or if its TTL counts from the time of the write
public record EvaluatedStep(
    Bytes encodedKey, boolean isWritten, @Nullable Value next, long endMillis) {
  /// The `endMillis` of an item without a fixed expiration time.
  public static final long NO_EXPIRY = Long.MAX_VALUE;

  private static final int WRITTEN = 1;
  private static final int HAS_VALUE = 2;
  private static final int EXPIRES = 4;

  /// Returns the effect of a transaction step, given its key's item before and after the step.
  ///
  /// @param current the key's item at the time of the log entry, or null
  /// @param next the key's new item, or null
  static EvaluatedStep of(Step step, @Nullable Item current, @Nullable Item next) {
    Operation.Write write = step.write();
    Item expiring = write == null ? current : EvaluatedWrite.expirySource(write, current, next);
    long endMillis = expiring == null ? NO_EXPIRY : expiring.deadlineMillis();
    return new EvaluatedStep(
        step.encodedKey(), write != null, next == null ? null : next.single().value(), endMillis);
  }

  /// Returns the key's item after the write, or null if it has none.
  public @Nullable Item item(Version version) {
    if (next == null) {
      return null;
    }
    long left = endMillis - version.time().millis();
    return Item.of(version, endMillis == NO_EXPIRY ? next : next.withTtl(Math.max(1, left)));
  }

  public void writeTo(ByteWriter out) {
    out.bytes(encodedKey);
    out.u8(
        (isWritten ? WRITTEN : 0)
            | (next == null ? 0 : HAS_VALUE)
            | (endMillis == NO_EXPIRY ? 0 : EXPIRES));
    if (endMillis != NO_EXPIRY) {
      out.i64(endMillis);
    }
    if (next != null) {
      next.write(out);
    }
  }

  public static EvaluatedStep read(ByteReader in) throws MalformedException {
    Bytes encodedKey = in.bytes();
    int flags = in.u8();
    long endMillis = (flags & EXPIRES) == 0 ? NO_EXPIRY : in.i64();
    return new EvaluatedStep(
        encodedKey,
        (flags & WRITTEN) != 0,
        (flags & HAS_VALUE) == 0 ? null : Value.read(in),
        endMillis);
  }
}
