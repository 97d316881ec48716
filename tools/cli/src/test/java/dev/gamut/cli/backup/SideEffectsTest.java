package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands report what they turn off as a side effect.
@Tag("slow")
final class SideEffectsTest {
  @TempDir private static Path directory = Path.of("replaced");

  @AutoClose
  private final RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory().withNodes(3));

  /// Runs a command, in which `@` stands for the temporary directory, and checks its output.
  private void expect(String command, String... warnings) {
    Run run = fixture.run(command.replace(' ', '\n').replace("@", directory + "/").split("\n", -1));
    String output = run.out() + run.err();
    for (String warning : warnings) {
      assertTrue(output.contains(warning), output);
    }
    assertFalse(warnings.length == 0 && output.contains("warning"), output);
  }

  @Test
  void replacingAScheduleReportsEachLostSetting() throws IOException {
    Files.writeString(directory.resolve("key"), "a passphrase that is long enough");
    expect("backup schedule set --to @a --every 1h --keep 30d --continuous --key-file @key");
    expect(
        "backup schedule set --to @b",
        "continuous archiving is now off",
        "retention is now off (was --keep 30d)",
        "encryption is now off",
        "was --every 1h",
        "no longer writes to");
    expect("backup schedule set --to @b --continuous");
    expect("backup track off", "still tracked");
    expect("backup schedule remove -o json", "\"warnings\":[\"continuous archiving is now off");
  }

  @Test
  void alteringATableReportsTheOptionsThatItResets() {
    expect("table create t --strategy leaderless --partitions 1 --sloppy --write-quorum 1");
    expect("table alter t --when-overloaded level=eventual");
    expect("table alter t --when-overloaded scans=off", "level=eventual no longer applies");
    expect("table alter t --replicas 2 --dry-run", "--write-quorum changes from 1 to 2");
    expect("table alter t --strategy consensus --dry-run -o json", "--sloppy no longer applies");
    expect("table alter t --ttl 1h");
  }

  @Test
  void aMigrationIsPlannedWhileScansAreOff() {
    expect("table create t --partitions 1 --when-overloaded scans=off,flag=lite");
    expect("put t a 1");
    expect("put t b 2");
    expect("flag set lite on");
    expect("table alter t --partition-by range --partitions 2 --dry-run", "range");
  }

  @Test
  void replacingATableReportsTheGapInItsRestorePoints() {
    expect("table create t --partitions 1");
    expect("table alter t --partitions 2 --dry-run");
    expect("backup schedule set --to @c --continuous --wait");
    expect("table alter t --partitions 2 --dry-run", "a migrated table has no restore points");
  }
}
