package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import org.jspecify.annotations.Nullable;

/// A scan that is restricted to a slice of its table, so that several slices can be read in
/// parallel. The reply is [Reply.Page].
///
/// @param keysOnly whether the nodes may return empty values in place of the stored ones
public record SliceScan(Call.Scan scan, Slice slice, boolean keysOnly) implements Call.ItemRead {
  /// A range of encoded keys.
  ///
  /// @param to the exclusive end; null for the end of the table
  public record Slice(Bytes from, @Nullable Bytes to) {
    public static final Slice ALL = new Slice(Bytes.EMPTY, null);

    public Slice {
      Invariant.requireGiven(from, "from");
    }
  }

  public SliceScan {
    Invariant.requireGiven(scan, "scan");
    Invariant.requireGiven(slice, "slice");
  }

  @Override
  public String table() {
    return scan.table();
  }

  @Override
  public ReadTerms terms() {
    return scan.terms();
  }
}
