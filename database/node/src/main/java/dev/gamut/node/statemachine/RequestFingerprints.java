package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableIdentity;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes the fingerprints that distinguish a retry from a different write that reuses its
/// operation id by mistake. A fingerprint is a checksum of the request, retained as long as the
/// outcome.
///
/// Releases without fingerprints reject a snapshot with records in an unknown key range, and stop
/// at a record in an unknown format. Fingerprints are therefore stored as the outcomes of a client
/// id that cannot exist. Such a release stores them, never reads them, and drops them when the id
/// expires. The version field of one such outcome contains six fingerprints.
///
/// A fingerprint is the CRC-32C of the operation's wire encoding, and 0 means none. The client id
/// has its highest bit set. Six writes share a *rejected* outcome whose sequence number is a
/// multiple of six, and write `n` occupies the 32 bits from bit 32 × (`n` mod 6). A write inherited
/// from a leaderless table has the CRC-32C of `key hash i32 · value hash i32`.
public final class RequestFingerprints {
  /// The value for a write that has no stored fingerprint. Any later write with the same operation
  /// ID is then treated as its retry.
  static final int NONE = 0;

  /// A special request fingerprint that matches any request, so that the operation ID alone
  /// identifies a retry. A migration that release 0.4.0 started stores it if the target table
  /// orders its keys differently, because the same request then has another fingerprint. Later
  /// migrations store it only with an unknown outcome, see [MigratedWriteOutcome].
  static final int ANY = 2;

  private static final int GROUP = 6;

  /// Set in a client id to obtain the id under which its fingerprints are stored. No granted id is
  /// negative.
  private static final long FINGERPRINT_CLIENT_BIT = Long.MIN_VALUE;

  /// The lowest client ID for which no fingerprints are stored, because their store keys would fall
  /// outside the range of outcomes ([StoreKeys]). Only a caller that makes up its own ID has such a
  /// high one.
  private static final long CLIENT_END = 0x7fL << 56;

  private RequestFingerprints() {}

  /// Returns the fingerprints of a transaction over several partitions, see
  /// [TransactionRequest#fingerprints].
  ///
  /// @param steps all steps of the transaction, as [Step#translate] returns them
  /// @param tables the identities of their tables
  public static List<Integer> ofTransaction(List<Step> steps, Collection<TableIdentity> tables) {
    return RetryTtlVariants.forms(steps, tables).stream()
        .flatMap(form -> ofTransaction(form).stream())
        .distinct()
        .toList();
  }

  /// Returns the fingerprints that a transaction with exactly these steps may have stored, without
  /// the variants for earlier TTL settings.
  static List<Integer> ofTransaction(List<Step> steps) {
    TransactionRequest.Commit sent = new TransactionRequest.Commit(steps);
    // An earlier attempt spanned several partitions (the first two) or, before a migration, only
    // one (the last two). Each pair has command format 6 first, then format 1.
    return Stream.of(
            sent.asAsked().checksum(),
            sent.checksum(),
            of(new Operation.OfTransaction(sent.asAsked())),
            of(new Operation.OfTransaction(new TransactionRequest.Decide(steps))))
        .distinct()
        .toList();
  }

  /// Returns the fingerprint of an operation exactly as it is encoded.
  static int of(Operation operation) {
    return ofOperation(encoded(operation));
  }

  /// Returns the fingerprint of a write to a leaderless table, whose replicas retain only the
  /// hashes of the write's key and value.
  static int ofHashes(int keyHash, int valueHash) {
    return ofOperation(new ByteWriter(8).i32(keyHash).i32(valueHash).take());
  }

  /// Returns an operation without the parts that were filled in from the table's settings. They are
  /// excluded from its fingerprint, because the settings may be altered before a retry.
  static Operation withoutTableSettings(Operation operation) {
    return switch (operation) {
      case Operation.Write write -> write.asAsked();
      case Operation.OfTransaction(TransactionRequest.Decide(var steps, var others, _, _))
          when others.isEmpty() ->
          new Operation.OfTransaction(new TransactionRequest.Commit(steps).asAsked());
      default -> operation;
    };
  }

  private static Bytes encoded(Operation operation) {
    ByteWriter out = new ByteWriter();
    operation.write(out);
    return out.take();
  }

  /// Returns the fingerprint of the [Command] in a log entry's payload.
  static int of(Bytes payload) {
    try {
      ByteReader in = new ByteReader(payload);
      in.u8();
      in.varint();
      OperationId.read(in);
      return ofOperation(in.rest());
    } catch (MalformedException e) {
      throw new IllegalStateException("a command that was read before cannot be read", e);
    }
  }

  private static int ofOperation(Bytes operation) {
    int checksum = Crc32c.of(operation);
    return checksum == NONE ? 1 : checksum;
  }

  static boolean areStored(long client) {
    return client > 0 && client < CLIENT_END;
  }

  static long client(long client) {
    return client | FINGERPRINT_CLIENT_BIT;
  }

  /// Returns the sequence number of the record that holds a write's fingerprint. The fingerprints
  /// of six consecutive writes share one record.
  static long number(long sequence) {
    return sequence / GROUP * GROUP;
  }

  /// Returns the fingerprint of a write, or [#NONE].
  ///
  /// @param group the outcome that packs the six fingerprints under the write's [#number]; null if
  ///   there is none
  static int find(@Nullable Outcome group, long sequence) {
    long[] words = words(group);
    int slot = (int) (sequence % GROUP);
    return (int) (words[slot / 2] >>> shift(slot));
  }

  /// Returns a copy of `group` in which the fingerprint of the write `sequence` is set. A group
  /// holds the fingerprints of six consecutive writes, and is stored in the form of an outcome.
  static Outcome with(@Nullable Outcome group, long sequence, int fingerprint) {
    long[] words = words(group);
    int slot = (int) (sequence % GROUP);
    words[slot / 2] &= ~(0xffff_ffffL << shift(slot));
    words[slot / 2] |= (fingerprint & 0xffff_ffffL) << shift(slot);
    return new Outcome.Rejected(new Version(new HybridTime(words[0]), new Dot(words[1], words[2])));
  }

  private static int shift(int slot) {
    return Integer.SIZE * (slot % 2);
  }

  private static long[] words(@Nullable Outcome group) {
    return group instanceof Outcome.Rejected(Version(HybridTime first, Dot rest))
        ? new long[] {first.value(), rest.origin(), rest.sequence()}
        : new long[3];
  }
}
