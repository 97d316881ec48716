package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PiecesTest {
  @Test
  void changesAreWhatTurnsLinesIntoOthers() throws MalformedException {
    List<String> before = List.of("a", "b", "c", "d", "e");
    List<String> after = List.of("a", "B", "d", "e", "f");
    List<String> changes = Pieces.changes(before, after);
    assertEquals(List.of("=1", "+B", "-2", "=2", "+f"), changes);
    assertEquals(after, Pieces.apply(changes, before));
  }

  @Test
  void anyChangesCanBeApplied() throws MalformedException {
    RandomSource entropy = RandomSource.seeded(1);
    for (int i = 0; i < 500; i++) {
      List<String> before = new ArrayList<>();
      List<String> after = new ArrayList<>();
      for (int line = 0; line < 20; line++) {
        switch (entropy.below(6)) {
          case 0 -> before.add(line + " old");
          case 1 -> after.add(line + " new");
          case 2 -> {
            before.add(line + " old");
            after.add(line + " changed");
          }
          default -> {
            before.add(line + " same");
            after.add(line + " same");
          }
        }
      }
      assertEquals(after, Pieces.apply(Pieces.changes(before, after), before));
    }
  }
}
