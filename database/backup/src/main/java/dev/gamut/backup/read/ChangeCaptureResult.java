package dev.gamut.backup.read;

import dev.gamut.base.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The result of reading the tracked changes of a table or partition.
///
/// @param positions where the next read continues
/// @param reasons why some changes could not be read; a later read returns them
/// @param isBroken whether changes since the earlier positions are lost, so that the table has to
///   be read completely
/// @param isTracked whether every partition has a position
public record ChangeCaptureResult(
    Map<String, Bytes> positions, List<String> reasons, boolean isBroken, boolean isTracked) {

  /// Returns the result of one partition, which is also broken if it had no position.
  static ChangeCaptureResult of(
      Map<String, Bytes> before, Map<String, Bytes> after, List<String> reasons, boolean isBroken) {
    return new ChangeCaptureResult(after, reasons, isBroken || before.isEmpty(), !after.isEmpty());
  }

  static ChangeCaptureResult merge(List<ChangeCaptureResult> parts) {
    Map<String, Bytes> positions = new TreeMap<>();
    parts.forEach(part -> positions.putAll(part.positions()));
    return new ChangeCaptureResult(
        positions,
        parts.stream().flatMap(part -> part.reasons().stream()).toList(),
        parts.stream().anyMatch(ChangeCaptureResult::isBroken),
        parts.stream().allMatch(ChangeCaptureResult::isTracked));
  }
}
