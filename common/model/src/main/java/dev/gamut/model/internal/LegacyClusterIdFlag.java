package dev.gamut.model.internal;

import dev.gamut.model.Catalog;
import dev.gamut.model.Flag;
import dev.gamut.model.LastBackup;
import java.util.Comparator;
import java.util.HexFormat;

/// The flag `gamut.instance.ID`, by which backups of release 0.5.0 identify a cluster. The
/// catalog's own instance id adopts its value and then replaces it. Internal.
public final class LegacyClusterIdFlag {
  private LegacyClusterIdFlag() {}

  /// Returns the instance id as backups record it, or an empty string if there is none yet.
  public static String instanceOf(Catalog catalog) {
    if (catalog.instance() != 0) {
      return HexFormat.of().toHexDigits(catalog.instance());
    }
    return catalog.flags().values().stream()
        .filter(LegacyClusterIdFlag::isOne)
        .min(Comparator.comparingLong(Flag::changedMillis))
        .map(each -> each.name().substring(LastBackup.INSTANCE_PREFIX.length()))
        .orElse("");
  }

  /// Returns the instance id that a cluster already has, or else the proposed one.
  public static long adopt(Catalog catalog, long proposed) {
    String text = instanceOf(catalog);
    long existing = text.matches("[0-9a-f]{16}") ? HexFormat.fromHexDigitsToLong(text) : 0;
    return existing == 0 ? proposed : existing;
  }

  /// Returns the flag to store, so that a client of release 0.5.0 cannot introduce a second id.
  public static Flag aligned(Catalog catalog, Flag flag) {
    return catalog.instance() != 0 && isOne(flag)
        ? new Flag(
            LastBackup.INSTANCE_PREFIX + instanceOf(catalog),
            flag.share(),
            flag.value(),
            flag.changedMillis())
        : flag;
  }

  private static boolean isOne(Flag flag) {
    return flag.name().startsWith(LastBackup.INSTANCE_PREFIX);
  }
}
