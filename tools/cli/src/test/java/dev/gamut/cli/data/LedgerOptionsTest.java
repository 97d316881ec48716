package dev.gamut.cli.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.cli.ExitCode;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The exit code of a list of lost writes.
final class LedgerOptionsTest {
  @Test
  void aListWithoutItsEvictedEntriesIsIncomplete() {
    Reply.Conflict loss =
        new Reply.Conflict(
            Key.of("k"), new Item.Sibling(Version.NONE, Value.text("v")), Version.NONE, 2);
    Reply.Conflicts listed =
        new Reply.Conflicts(
            List.of(loss), List.of(), List.of(new Reply.Shortage(new NodeId(1), 1, 1)));
    assertEquals(ExitCode.UNAVAILABLE, LedgerOptions.exitCode(listed, 2));
    assertEquals(ExitCode.DONE, LedgerOptions.exitCode(listed, 1));
  }
}
