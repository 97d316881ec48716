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

/// Fingerprints that tell a repeated write from another one whose caller used the same operation id
/// by mistake: a checksum of what was asked for, kept as long as the outcome.
///
/// Nodes that do not know of them refuse a snapshot with records of another place, and stop at one
/// in another form. So fingerprints are kept in the form of outcomes, of a client that cannot
/// exist: such a node stores them, never looks at them, and drops them once the client's id has
/// expired. Six lie in what is the version of one such outcome.
public final class RequestFingerprints {
  /// Stands for a write of which none is known; it is then taken for a repetition.
  static final int NONE = 0;

  /// Matches any request. Conversions that release 0.4.0 began store it if the key order changes.
  /// Later ones store it only with an unknown outcome, see [InheritedOutcome].
  static final int ANY = 2;

  private static final int GROUP = 6;

  /// Set in the id of the client that has them. No granted id is negative.
  private static final long OF_CLIENT = Long.MIN_VALUE;

  /// Ids from here on would lie behind all outcomes in the store, see [StoreKeys]. Only a caller
  /// who made up an id has one.
  private static final long CLIENT_END = 0x7fL << 56;

  private RequestFingerprints() {}

  /// Returns the fingerprints of a transaction over several partitions, see
  /// [TransactionRequest#fingerprints].
  ///
  /// @param steps all of them, as [Step#translate] returns them
  /// @param tables the identities of their tables
  public static List<Integer> ofTransaction(List<Step> steps, Collection<TableIdentity> tables) {
    return InheritedTtls.forms(steps, tables).stream()
        .flatMap(form -> ofTransaction(form).stream())
        .distinct()
        .toList();
  }

  /// Returns the fingerprints of exactly these steps.
  static List<Integer> ofTransaction(List<Step> steps) {
    TransactionRequest.Commit sent = new TransactionRequest.Commit(steps);
    // An earlier attempt spanned several partitions (the first two) or, before a conversion, only
    // one (the last two). Each pair has the present command format first, then format 1.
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

  /// Returns the fingerprint of a write to a leaderless table, which knows only these hashes.
  static int ofHashes(int keyHash, int valueHash) {
    return ofOperation(new ByteWriter(8).i32(keyHash).i32(valueHash).take());
  }

  /// Without what was added of the table, which may have been altered when a write is repeated.
  static Operation asAsked(Operation operation) {
    return switch (operation) {
      case Operation.Update update -> update.asAsked();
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

  /// @param payload of a log entry that holds a [Command]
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

  static boolean areKept(long client) {
    return client > 0 && client < CLIENT_END;
  }

  static long client(long client) {
    return client | OF_CLIENT;
  }

  /// Under which number a write's fingerprint is kept.
  static long number(long sequence) {
    return sequence / GROUP * GROUP;
  }

  /// @param group what is kept under that number; null for nothing
  static int find(@Nullable Outcome group, long sequence) {
    long[] words = words(group);
    int place = (int) (sequence % GROUP);
    return (int) (words[place / 2] >>> shift(place));
  }

  /// The same with one more.
  static Outcome with(@Nullable Outcome group, long sequence, int fingerprint) {
    long[] words = words(group);
    int place = (int) (sequence % GROUP);
    words[place / 2] &= ~(0xffff_ffffL << shift(place));
    words[place / 2] |= (fingerprint & 0xffff_ffffL) << shift(place);
    return new Outcome.Rejected(new Version(new HybridTime(words[0]), new Dot(words[1], words[2])));
  }

  private static int shift(int place) {
    return Integer.SIZE * (place % 2);
  }

  private static long[] words(@Nullable Outcome group) {
    return group instanceof Outcome.Rejected(Version(HybridTime first, Dot rest))
        ? new long[] {first.value(), rest.origin(), rest.sequence()}
        : new long[3];
  }
}
