package dev.gamut.cli.data;

import dev.gamut.cli.CommandException;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Filter;
import dev.gamut.wire.Returning;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The field condition of a write, and the item that it returns.
final class DocumentWriteOptions {
  @Option(
      names = "--if-fields",
      paramLabel = "FILTER",
      description =
          "Apply only if the item is a document that matches this filter, such as"
              + " '{\"status\": \"open\"}'. Can be combined with other conditions. Not supported"
              + " on leaderless and multi-leader tables.")
  private @Nullable String fields;

  @Option(
      names = "--returning",
      paramLabel = "old|new",
      description =
          "Print the value before or after the write, or nothing if there is none. If it exceeds"
              + " 64 KiB, nothing is written. Not supported on leaderless and multi-leader tables.")
  private @Nullable String returning;

  WriteTerms applyTo(WriteTerms terms) {
    try {
      return terms.ifFields(fields == null ? null : Filter.parse(fields)).returning(returning());
    } catch (IllegalArgumentException invalid) {
      throw CommandException.usage(
          "--if-fields: " + invalid.getMessage(), "Enclose the filter in single quotes.");
    }
  }

  private Returning returning() {
    return switch (returning) {
      case null -> Returning.NOTHING;
      case "old" -> Returning.OLD;
      case "new" -> Returning.NEW;
      default ->
          throw CommandException.usage("invalid --returning " + returning, "Specify old or new.");
    };
  }
}
