package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Condition;
import dev.gamut.model.Filter;
import dev.gamut.model.Value;
import dev.gamut.model.internal.StepFields;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A put, delete or update that has a condition on fields, returns its item, or has paths of
/// segments. Only tables with totally ordered writes accept it, from cluster version 0.6 on.
///
/// @param plain the put, delete or update, whose own condition is checked first
/// @param fields the filter that the current item must match; null for none
public record ExtendedWrite(Operation.Write plain, @Nullable Filter fields, Returning returning)
    implements Operation.Write {
  /// The reason in the outcome of a write whose item is missing or does not match [#fields].
  public static final String UNMET = "the field condition is not met";

  /// The start of the reason in the outcome of a write whose item is too large to return.
  public static final String TOO_LARGE = "the value to return has ";

  /// The reason why such a write is rejected before the cluster version is 0.6.
  public static final String UPGRADE_REQUIRED =
      "field conditions, returned values and paths of segments require that all nodes run"
          + " release 0.6.0 or later";

  static final int NUMBER = 72;

  /// Returns the operation for a write, which is `plain` itself if it needs no extension.
  public static Operation.Write of(
      Operation.Write plain, @Nullable Filter fields, Returning returning) {
    return fields != null || returning != Returning.NOTHING || hasSegments(plain)
        ? new ExtendedWrite(plain, fields, returning)
        : plain;
  }

  private static boolean hasSegments(Operation write) {
    return write instanceof Operation.Update update && StepFields.hasSegments(update.change());
  }

  /// Returns whether an operation is such a write, or a transaction that contains one.
  public static boolean isIn(@Nullable Operation operation) {
    return switch (operation) {
      case ExtendedWrite unused -> true;
      case Operation.Update update -> hasSegments(update);
      case Operation.OfTransaction(TransactionRequest.Submitted all) ->
          all.steps().stream().anyMatch(step -> isIn(step.write()));
      case null, default -> false;
    };
  }

  /// Returns the item that a write returns.
  public static Returning returningOf(Operation operation) {
    return operation instanceof ExtendedWrite write ? write.returning : Returning.NOTHING;
  }

  /// Returns the number of bytes that a field condition adds to a request.
  public static int sizeOf(@Nullable Filter fields) {
    if (fields == null) {
      return 0;
    }
    ByteWriter out = new ByteWriter();
    fields.write(out);
    return out.size();
  }

  @Override
  public Bytes encodedKey() {
    return plain.encodedKey();
  }

  @Override
  public Condition condition() {
    return plain.condition();
  }

  @Override
  public @Nullable Value carriedValue() {
    return plain.carriedValue();
  }

  @Override
  public @Nullable String fault() {
    return plain.fault();
  }

  @Override
  public boolean deletes() {
    return plain.deletes();
  }

  @Override
  public boolean derivesValue() {
    return plain.derivesValue();
  }

  @Override
  public Operation.Write at(Bytes otherKey) {
    return new ExtendedWrite(plain.at(otherKey), fields, returning);
  }

  @Override
  public Operation.Write withValueTtl(long ttlMillis) {
    return new ExtendedWrite(plain.withValueTtl(ttlMillis), fields, returning);
  }

  @Override
  public Operation.Write withDefaultTtl(LongSupplier ttlMillis) {
    return new ExtendedWrite(plain.withDefaultTtl(ttlMillis), fields, returning);
  }

  @Override
  public Operation.Write within(int bytes) {
    return new ExtendedWrite(plain.within(bytes), fields, returning);
  }

  @Override
  public Operation.Write asAsked() {
    return new ExtendedWrite(plain.asAsked(), fields, returning);
  }

  @Override
  public @Nullable Value unorderedValue() {
    return null;
  }

  @Override
  public RequestShape.Kind shapeKind() {
    return fields == null && returning == Returning.NOTHING
        ? plain.shapeKind()
        : RequestShape.Kind.EXTENDED_WRITE;
  }

  @Override
  public boolean isConditional() {
    return true;
  }

  @Override
  public boolean isUnconditionalWrite() {
    return false;
  }

  @Override
  public int size() {
    return plain.size() + sizeOf(fields);
  }

  void writeTo(ByteWriter out) {
    out.u8(NUMBER).u8(returning.ordinal()).bool(fields != null);
    if (fields != null) {
      fields.write(out);
    }
    plain.write(out);
  }

  static ExtendedWrite readFields(ByteReader in) throws MalformedException {
    Returning returning = in.constant("returned item", Returning.values());
    Filter fields = in.bool() ? Filter.read(in) : null;
    int kind = in.u8();
    // The number is checked first, so that nested operations cannot exhaust the stack.
    if (kind != 2 && kind != 3 && kind != 29 && kind != Operation.Put.EXPIRING_NUMBER) {
      throw new MalformedException("operation " + kind + " is not a put, delete or update");
    }
    return new ExtendedWrite((Operation.Write) OperationCodec.read(kind, in), fields, returning);
  }
}
