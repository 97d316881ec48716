package dev.gamut.bench.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Text;
import dev.gamut.bench.host.ThreadCpu.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class ThreadCpuTest {
  @TempDir private Path proc;

  @Test
  void addsUserAndSystemTimeSinceTheEarlierSnapshotByRole() throws IOException {
    write(1, "loop-0", 100, 50);
    write(2, "C2 CompilerThre", 900, 0);
    Path exited = write(3, "C2 CompilerThre", 700, 0);
    ThreadCpu before = ThreadCpu.read(proc, List.of(7L));
    write(1, "loop-0", 200, 100);
    write(2, "C2 CompilerThre", 950, 0);
    Files.delete(exited);
    write(4, "a) (b", 25, 0);
    assertEquals(
        Map.of(Role.EVENT_LOOPS, 1.5, Role.JIT, 0.5, Role.OTHER, 0.25),
        ThreadCpu.read(proc, List.of(7L, 8L)).secondsSince(before));
  }

  @Test
  void findsTheCompilerOfThisJvm() {
    ThreadCpu own = ThreadCpu.read(List.of(ProcessHandle.current().pid()));
    assertEquals(OS.LINUX.isCurrentOs(), own.secondsSince(ThreadCpu.NONE).containsKey(Role.JIT));
  }

  private Path write(int id, String name, int user, int system) throws IOException {
    Path thread = Files.createDirectories(proc.resolve("7/task/" + id));
    String stat =
        Text.format("%d (%s) S 1 7 7 0 -1 64 9 0 0 0 %d %d 3 4 20", id, name, user, system);
    return Files.writeString(thread.resolve("stat"), stat);
  }
}
