package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;

/// A value of a last-writer-wins table that a replica dropped although nobody who wrote over it had
/// seen it: a concurrent write was stamped later. What the conflict ledger keeps.
///
/// `place bytes · version · name · value · winner version`.
///
/// @param winner what it lost to there; elsewhere it may have lost to another
public record LostValue(Bytes encodedKey, Item.Sibling lost, Version winner) {
  /// The least that [#write] needs.
  public static final int SIZE_MIN = 2 * Version.SIZE + 3;

  /// What the absence of the key implies, in increasing order of precedence. It is stored in place
  /// of the lost value's operation ID.
  public enum Absence {
    /// The key has not been written since the loss.
    UNCHANGED,
    /// Nor has it been written in the successors of its table. Only clients record this.
    UNCHANGED_IN_SUCCESSORS,
    /// The later writes of the key were not recorded.
    UNKNOWN,
    /// The key has been written since the loss.
    LATER_WRITE;

    private static final WriteName LATER_WRITE_ID = new WriteName(Long.MAX_VALUE, 0);
    private static final WriteName UNKNOWN_ID = new WriteName(Long.MAX_VALUE, 1);
    private static final WriteName SUCCESSORS_ID = new WriteName(Long.MAX_VALUE, 2);

    /// Returns what is recorded in a lost value.
    public static Absence of(Item.Sibling lost) {
      if (lost.name().equals(LATER_WRITE_ID)) {
        return LATER_WRITE;
      }
      if (lost.name().equals(SUCCESSORS_ID)) {
        return UNCHANGED_IN_SUCCESSORS;
      }
      return lost.name().equals(UNKNOWN_ID) ? UNKNOWN : UNCHANGED;
    }

    /// Returns a lost value that records this, unless its own record takes precedence.
    public Item.Sibling recordIn(Item.Sibling lost) {
      WriteName id =
          switch (this) {
            case UNCHANGED -> lost.name();
            case UNCHANGED_IN_SUCCESSORS -> SUCCESSORS_ID;
            case UNKNOWN -> UNKNOWN_ID;
            case LATER_WRITE -> LATER_WRITE_ID;
          };
      return compareTo(of(lost)) <= 0 ? lost : new Item.Sibling(lost.version(), lost.value(), id);
    }
  }

  /// Returns the record of a value that lost to a concurrent write. Only a later write can remove a
  /// winning value that expires no earlier.
  public static LostValue of(Bytes encodedKey, Item.Sibling lost, Item.Sibling winner) {
    boolean isOutlived =
        !winner.value().isTombstone() && winner.deadlineMillis() >= lost.deadlineMillis();
    return new LostValue(encodedKey, lost, winner.version())
        .with(isOutlived ? Absence.LATER_WRITE : Absence.UNCHANGED);
  }

  /// Returns a copy that records what the key's absence implies.
  public LostValue with(Absence absence) {
    return new LostValue(encodedKey, absence.recordIn(lost), winner);
  }

  public void write(ByteWriter out) {
    lost.version().write(out.bytes(encodedKey));
    lost.name().write(out);
    lost.value().write(out);
    winner.write(out);
  }

  public static LostValue read(ByteReader in) throws MalformedException {
    Bytes encodedKey = in.bytes();
    Version version = Version.read(in);
    WriteName name = WriteName.read(in);
    Item.Sibling lost = new Item.Sibling(version, Value.read(in), name);
    return new LostValue(encodedKey, lost, Version.read(in));
  }

  /// Delegates to [#encodedKey].
  ///
  /// @deprecated use [#encodedKey]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public Bytes place() {
    return encodedKey;
  }
}
