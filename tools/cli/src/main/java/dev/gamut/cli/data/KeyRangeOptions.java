package dev.gamut.cli.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Limits;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that specify a range of keys.
final class KeyRangeOptions {
  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Include only keys with this prefix.")
  private @Nullable String prefix;

  @Option(
      names = "--from",
      paramLabel = "KEY",
      description = "Inclusive lower bound; range-partitioned tables only.")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "KEY",
      description = "Exclusive upper bound; range-partitioned tables only.")
  private @Nullable String to;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "Include all items with this partition key.")
  private @Nullable String key;

  @Option(
      names = "--sort-from",
      paramLabel = "KEY",
      description = "With --key: lower bound on the sort key, inclusive.")
  private @Nullable String sortFrom;

  @Option(
      names = "--sort-to",
      paramLabel = "KEY",
      description = "With --key: upper bound on the sort key, exclusive.")
  private @Nullable String sortTo;

  /// Returns whether a lower bound is an empty string, which excludes no key.
  boolean hasEmptyStart() {
    return "".equals(from) || "".equals(sortFrom);
  }

  ScanRange range() {
    ScanRange all = partitionKeys();
    if (sortFrom == null && sortTo == null) {
      return all;
    }
    if (key == null) {
      throw CommandException.usage(
          "--sort-from and --sort-to require --key",
          "Sort keys are ordered only within one partition key.");
    }
    requireKey("--sort-from", sortFrom);
    requireKey("--sort-to", sortTo);
    requireOrder("--sort-from", sortFrom, "--sort-to", sortTo);
    return all.withSortKeys(
        sortFrom == null ? Bytes.EMPTY : Bytes.utf8(sortFrom),
        sortTo == null ? null : Bytes.utf8(sortTo));
  }

  private ScanRange partitionKeys() {
    boolean between = from != null || to != null;
    int asked = (prefix == null ? 0 : 1) + (between ? 1 : 0) + (key == null ? 0 : 1);
    if (asked > 1) {
      throw CommandException.usage(
          "more than one range was specified",
          "Use only one of --prefix, --from with --to, or --key.");
    }
    requireKey("--prefix", prefix);
    requireKey("--from", from);
    requireKey("--to", to);
    requireKey("--key", key);
    requireOrder("--from", from, "--to", to);
    if (prefix != null) {
      return new ScanRange.Prefix(Bytes.utf8(prefix));
    }
    if (key != null) {
      return new ScanRange.Within(Bytes.utf8(key), Bytes.EMPTY);
    }
    if (between) {
      return new ScanRange.Between(
          from == null ? Bytes.EMPTY : Bytes.utf8(from), to == null ? null : Bytes.utf8(to));
    }
    return new ScanRange.All();
  }

  private static void requireKey(String option, @Nullable String text) {
    int size = text == null ? 0 : Bytes.utf8(text).length();
    if (size > Limits.KEY_SIZE_MAX) {
      throw CommandException.usage(
          Text.format(
              "%s has %d bytes, but a key can have at most %d", option, size, Limits.KEY_SIZE_MAX),
          "Specify a shorter key.");
    }
  }

  private static void requireOrder(
      String lower, @Nullable String first, String upper, @Nullable String end) {
    if (first != null && end != null && Bytes.utf8(first).compareTo(Bytes.utf8(end)) >= 0) {
      throw CommandException.usage(
          lower + " " + first + " is not before " + upper + " " + end,
          lower + " must sort before " + upper + ".");
    }
  }
}
