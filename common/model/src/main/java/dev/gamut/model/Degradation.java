package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.List;

/// The ways in which a table degrades while its nodes are overloaded. A table degrades only as its
/// owner has declared here. Immutable.
///
/// ```java
/// Degradation.NONE.withEventualReads().withoutScans().alsoByFlag("feed-lite")
/// ```
///
/// @param readsAreEventual whether reads that specify no consistency level are served by one
///   replica
/// @param scansAreOff whether scans, counts and queries are rejected
/// @param flag a feature flag that also enables the degradation, regardless of load; empty for none
public record Degradation(boolean readsAreEventual, boolean scansAreOff, String flag) {
  /// No degradation.
  public static final Degradation NONE = new Degradation(false, false, "");

  private static final String FLAG = "flag=";
  private static final int EVENTUAL_READS = 1;
  private static final int SCANS_OFF = 2;
  private static final int KNOWN = EVENTUAL_READS | SCANS_OFF;

  public Degradation {
    Invariant.requireGiven(flag, "flag");
    if (!flag.isEmpty()) {
      Flag.off(flag);
      Invariant.require(
          readsAreEventual || scansAreOff,
          "flag=%s has nothing to enable: add a degradation, as in 'level=eventual, flag=%s'",
          flag,
          flag);
    }
  }

  /// Returns a copy in which reads that specify no consistency level become eventually consistent.
  public Degradation withEventualReads() {
    return new Degradation(true, scansAreOff, flag);
  }

  /// Returns a copy in which scans, counts and queries are rejected.
  public Degradation withoutScans() {
    return new Degradation(readsAreEventual, true, flag);
  }

  /// Returns a copy that is also in effect while the given feature flag is on for all keys.
  public Degradation alsoByFlag(String name) {
    return new Degradation(readsAreEventual, scansAreOff, name);
  }

  /// Parses a list such as `level=eventual, scans=off, flag=feed-lite`, or `none`.
  ///
  /// @throws IllegalArgumentException if the string is invalid; the message lists the valid values
  public static Degradation parse(String text) {
    if (text.strip().equals("none")) {
      return NONE;
    }
    boolean isEventual = false;
    boolean isWithoutScans = false;
    String flag = "";
    for (String part : text.split(",", -1)) {
      String said = Text.asciiLowerCase(part.replaceAll("\\s", ""));
      switch (said) {
        case "level=eventual" -> isEventual = true;
        case "scans=off" -> isWithoutScans = true;
        default -> {
          if (!said.startsWith(FLAG) || said.length() == FLAG.length()) {
            throw unknown(part.strip());
          }
          flag = said.substring(FLAG.length());
        }
      }
    }
    return new Degradation(isEventual, isWithoutScans, flag);
  }

  private static IllegalArgumentException unknown(String part) {
    return new IllegalArgumentException(
        Text.format(
                "'%s' is not a valid degradation: specify a comma-separated list of"
                    + " level=eventual, scans=off and flag=NAME,",
                part)
            + " or none");
  }

  /// Returns this degradation in the syntax of [#parse].
  @Override
  public String toString() {
    List<String> parts = new ArrayList<>();
    if (readsAreEventual) {
      parts.add("level=eventual");
    }
    if (scansAreOff) {
      parts.add("scans=off");
    }
    if (!flag.isEmpty()) {
      parts.add(FLAG + flag);
    }
    return parts.isEmpty() ? "none" : String.join(", ", parts);
  }

  /// Serializes this degradation as `parts u8 · flag`.
  public void write(ByteWriter out) {
    out.u8((readsAreEventual ? EVENTUAL_READS : 0) | (scansAreOff ? SCANS_OFF : 0)).text(flag);
  }

  public static Degradation read(ByteReader in) throws MalformedException {
    int parts = in.u8();
    if ((parts & ~KNOWN) != 0) {
      throw new MalformedException("unsupported degradation flags: " + parts);
    }
    boolean isEventual = (parts & EVENTUAL_READS) != 0;
    boolean isWithoutScans = (parts & SCANS_OFF) != 0;
    return in.valid(
        "a degradation", each -> new Degradation(isEventual, isWithoutScans, each.text()));
  }
}
