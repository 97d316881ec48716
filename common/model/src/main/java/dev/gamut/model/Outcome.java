package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outcome of a write, as recorded in the replicated state. It belongs to the operation, not to
/// an individual attempt.
///
/// The encoding is a kind (u8) and its fields:
///
///     0  applied     version
///     1  rejected    current version
///     2  unknown     cause u8
///     3  updated     version · count varint · number text…
///     4  impossible  current version · reason text
///     5  aborted     position of the step plus 1, or 0, varint · reason text
public sealed interface Outcome {
  /// The write was applied with the given version.
  record Applied(Version version) implements Outcome {}

  /// The write was not applied and never will be, because its condition was not met.
  ///
  /// @param current the version of the item that was found; [Version#NONE] if it did not exist
  record Rejected(Version current) implements Outcome {}

  /// A [DocumentChange] was applied.
  ///
  /// @param numbers the sum of each add step, in order
  record Changed(Version version, List<String> numbers) implements Outcome {
    public Changed {
      numbers = List.copyOf(numbers);
    }
  }

  /// A [DocumentChange] was not applied and never will be, because one of its steps failed.
  ///
  /// @param current the version of the item to be changed; [Version#NONE] if it did not exist
  record Impossible(Version current, String why) implements Outcome {}

  /// A transaction was not applied and never will be.
  ///
  /// @param step the index of the step that failed, from 0; -1 if no single step is responsible
  /// @param why the reason; empty for a conflict with concurrent writes, after which a retry may
  ///   succeed
  record Aborted(int step, String why) implements Outcome {
    /// The outcome of a transaction that conflicts with completed or pending writes.
    public static final Aborted COLLISION = new Aborted(-1, "");

    /// The outcome of a transaction whose operation id a partition knows from another write.
    public static final Aborted REUSED =
        new Aborted(-1, "its operation id was used for another write");

    /// The outcome of a transaction during which one of its tables was dropped.
    public static final Aborted DROPPED = new Aborted(-1, "its table was dropped");

    private static final String UNAVAILABLE = "unavailable: ";

    /// Returns the outcome of a transaction in which a partition was unavailable, so that a later
    /// retry may succeed. Earlier releases display the text like any other reason.
    ///
    /// @param step the index of a step that belongs to that partition
    public static Aborted unavailable(int step, String why) {
      return new Aborted(step, UNAVAILABLE + why);
    }

    public boolean isCollision() {
      return why.isEmpty();
    }

    public boolean isUnavailable() {
      return why.startsWith(UNAVAILABLE);
    }
  }

  /// The outcome cannot be determined, either yet or anymore. Reporting this is always safe.
  record Unknown(Cause cause) implements Outcome {}

  /// The reason why an outcome is unknown.
  enum Cause {
    /// The client id had expired by the partition's clock.
    EXPIRED,
    /// The outcome was discarded because the client had declared that it would not request it.
    FORGOTTEN,
    /// The client has more unfinished writes than a partition tracks.
    TOO_MANY_UNFINISHED,
    /// No response arrived in time.
    TIMED_OUT,
    /// The connection closed before the response arrived.
    DISCONNECTED,
    /// The node lost leadership while the write was in flight.
    LEADER_CHANGED,
    /// Fewer replicas than required have the write. It may still reach the others.
    QUORUM_NOT_REACHED;

    /// Returns whether the partition will never report another outcome: it has done nothing for
    /// this attempt, and will do nothing.
    public boolean isFinal() {
      return switch (this) {
        case EXPIRED, FORGOTTEN, TOO_MANY_UNFINISHED -> true;
        case TIMED_OUT, DISCONNECTED, LEADER_CHANGED, QUORUM_NOT_REACHED -> false;
      };
    }

    static Cause of(int code) throws MalformedException {
      if (code >= values().length) {
        throw new MalformedException("unknown cause " + code);
      }
      return values()[code];
    }
  }

  /// Returns the version of the item that was written, or null if none was written.
  default @Nullable Version written() {
    return switch (this) {
      case Applied(Version version) -> version;
      case Changed(Version version, var unused) -> version;
      case Rejected unused -> null;
      case Impossible unused -> null;
      case Aborted unused -> null;
      case Unknown unused -> null;
    };
  }

  default void write(ByteWriter out) {
    switch (this) {
      case Applied(Version version) -> version.write(out.u8(0));
      case Rejected(Version current) -> current.write(out.u8(1));
      case Unknown(Cause cause) -> out.u8(2).u8(cause.ordinal());
      case Changed(Version version, List<String> numbers) -> {
        version.write(out.u8(3));
        out.varint(numbers.size());
        numbers.forEach(out::text);
      }
      case Impossible(Version current, String why) -> {
        current.write(out.u8(4));
        out.text(why);
      }
      case Aborted(int step, String why) -> out.u8(5).varint(step + 1L).text(why);
    }
  }

  private static List<String> readNumbers(ByteReader in) throws MalformedException {
    int count = in.count(1);
    List<String> numbers = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      numbers.add(in.text());
    }
    return numbers;
  }

  static Outcome read(ByteReader in) throws MalformedException {
    return switch (in.u8()) {
      case 0 -> new Applied(Version.read(in));
      case 1 -> new Rejected(Version.read(in));
      case 2 -> new Unknown(Cause.of(in.u8()));
      case 3 -> new Changed(Version.read(in), readNumbers(in));
      case 4 -> new Impossible(Version.read(in), in.text());
      case 5 -> new Aborted(in.natural() - 1, in.text());
      default -> throw new MalformedException("unknown outcome");
    };
  }
}
