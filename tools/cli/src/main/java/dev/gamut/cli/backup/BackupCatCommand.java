package dev.gamut.cli.backup;

import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.BaseBackupFallback;
import dev.gamut.base.ByteWriter;
import dev.gamut.cli.ExitCode;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "cat",
    description = {
      "Print the items of a table in a backup.",
      "",
      "The output has one item per line, in scan order, and can be read by `gamut import`."
          + " No cluster"
          + " is needed."
    },
    footer = {
      "",
      "Examples:",
      "  gamut backup cat /backups/gamut orders > orders.jsonl",
      "  gamut backup cat s3://bucket/gamut orders --at '1 hour ago' --key-file backup.key",
      "",
      "Exit codes: 0 printed; 1 there is no suitable backup, or it is damaged; 4 the backup is"
          + " incomplete, a later one was skipped for --at, or the location cannot be read."
    })
final class BackupCatCommand extends RepositoryCommand {
  private static final int OUTPUT_BYTES = 1 << 20;

  @Parameters(index = "1", paramLabel = "TABLE", description = "The table name.")
  private String table = "";

  @Option(
      names = "--backup-id",
      paramLabel = "ID",
      description =
          "The backup's ID, or a prefix of it. Default: the newest backup or restore point.")
  private @Nullable String id;

  @Mixin private TimeOption at = new TimeOption();
  @Mixin private SourceOption source = new SourceOption();

  @Override
  ExitCode run(BackupManifestStore backups) throws IOException {
    Selection selection =
        new BackupSelector(backups, id, at.time(), BackupSelector.Incomplete.AS_LAST_RESORT)
            .withSource(source.cluster())
            .forTables(List.of(table), null);
    selection.skipped().forEach(output::progress);
    output.progress("reading " + at.describe(selection));
    ByteWriter lines = new ByteWriter();
    new BaseBackupFallback(backups, output::progress)
        .read(
            selection,
            table,
            (_, line) -> {
              if (lines.raw(line).u8('\n').size() >= OUTPUT_BYTES) {
                output.write(lines.take());
              }
            });
    output.write(lines.take());
    selection.missing().forEach(each -> output.progress("missing: " + each));
    return selection.isExact() ? ExitCode.DONE : ExitCode.UNAVAILABLE;
  }
}
