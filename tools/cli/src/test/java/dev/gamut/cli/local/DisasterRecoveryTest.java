package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Main;
import dev.gamut.cli.Run;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the shell blocks of `docs/how-to/operate/disaster-recovery.md` against real nodes with TLS,
/// starting from the keys and the backups alone. Each host of the page is a directory and a pair of
/// ports here.
@Tag("slow")
final class DisasterRecoveryTest {
  private static final Path PAGE = Path.of("../../docs/how-to/operate/disaster-recovery.md");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```sh\n(.*?)^```$");
  private static final String SEEDS = "--seeds a.db.internal,b.db.internal,c.db.internal";
  private static final String ON_EACH_HOST = "# On each host:\n";
  private static final long SECONDS_MAX = 280;

  /// `gamut` does what the launcher does, and `ssh` and `scp` reach the hosts' directories.
  private static final String PRELUDE =
      """
      set -eu
      cli() { "$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$CLASSES" "$MAIN" "$@"; }
      gamut() {
        if [ "$1" = serve ]; then plan=$(cli "$@"); IFS=$'\\n'; set -f; exec $plan; fi
        cli "$@"
      }
      ssh() { local host=${1#root@}; shift; "${@/#\\//$host/}"; }
      scp() { local target=${!#}; target=${target#root@}; cp "${@:1:$#-1}" "${target/:/}"; }
      """;

  @TempDir private Path directory = Path.of("replaced");

  @Test
  void theDocumentedProcedureRestoresASecureCluster() throws Exception {
    backUpAndLoseACluster();
    int port = ScratchCluster.freePorts(6);
    Path log = directory.resolve("log");
    // The shell stays alive as the parent of the nodes until its input is closed.
    String script = PRELUDE + procedure(port) + "echo done >&3\nread -r _\n";
    ProcessBuilder builder =
        new ProcessBuilder(
                "bash", "-c", "exec 3>&1 1>&2\ntrap 'kill -9 $(jobs -p)' EXIT\n" + script)
            .directory(Files.createDirectory(directory.resolve("workstation")).toFile())
            .redirectError(log.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("GAMUT_"));
    builder.environment().put("JAVA", ProcessHandle.current().info().command().orElseThrow());
    builder.environment().put("CLASSES", System.getProperty("java.class.path"));
    builder.environment().put("MAIN", Main.class.getName());
    Process shell = builder.start();
    var _ =
        shell.onExit().orTimeout(SECONDS_MAX, TimeUnit.SECONDS).whenComplete((_, _) -> kill(shell));
    try {
      assertEquals("done", shell.inputReader().readLine(), () -> read(log));
      checkAsApplication(" --server 127.0.0.1:" + (port + 2) + " --credentials " + path("shop"));
      // The restored cluster can also continue the location of the lost one.
      String key = " --key-file " + path("backup.key");
      done(
          "backup schedule set --continuous --wait --to "
              + path("backups")
              + key
              + " --server 127.0.0.1:"
              + port
              + " --credentials "
              + path("workstation/certificates/admin"));
      assertTrue(done("backup cat " + path("backups") + " stock" + key).contains("desk"));
    } finally {
      kill(shell);
    }
  }

  private void backUpAndLoseACluster() throws IOException, InterruptedException {
    String data = " --data " + path("lost");
    try {
      done("up --secure --nodes 1 --memory 256 --port " + ScratchCluster.freePorts(2) + data);
      done("table create stock --partitions 2" + data);
      done("table create salaries --partitions 1" + data);
      done("table create carts --strategy leaderless --partitions 1" + data);
      done("put stock lamp {\"count\":3,\"price\":19.90}" + data);

      done("user create shop --write stock,carts --save " + path("shop") + data);
      done("backup key create " + path("backup.key"));
      String schedule = "backup schedule set --continuous --wait --key-file " + path("backup.key");
      done(schedule + " --to " + path("backups") + data);
      done("put carts ann lamp" + data);
      awaitRestorePoint();
      Files.copy(path("lost/certificates/authority/ca.key"), path("ca.key"));
    } finally {
      done("down --wipe --yes" + data);
      Folders.delete(path("lost"));
    }
  }

  /// Waits until the archive has the cart, which its backup lacks.
  private void awaitRestorePoint() throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
    String read = "backup cat " + path("backups") + " carts --key-file " + path("backup.key");
    while (!done(read).contains("lamp")) {
      assertTrue(System.nanoTime() - deadline < 0, "the cart was not archived");
      Thread.sleep(Duration.ofSeconds(2));
    }
  }

  /// Returns the commands of the page, with this machine's paths and addresses.
  private String procedure(int port) throws IOException {
    List<String> blocks = new ArrayList<>();
    for (var block : BLOCK.matcher(Files.readString(PAGE)).results().toList()) {
      String commands = block.group(1);
      if (commands.startsWith(ON_EACH_HOST)) {
        commands = onEachHost(commands, port);
      }
      blocks.add(commands);
    }
    return String.join("", blocks)
        .replace("a.db.internal:7400", "127.0.0.1:" + port)
        .replace("node=*.db.internal", "node=127.0.0.1")
        .replace("/backups/gamut", path("backups").toString())
        .replace("/secure/", directory + "/")
        .replace("--key-file /etc/", "--key-file \"$PWD\"/a.db.internal/etc/");
  }

  private static String onEachHost(String commands, int port) {
    String seeds =
        "--seeds 127.0.0.1:" + port + ",127.0.0.1:" + (port + 2) + ",127.0.0.1:" + (port + 4);
    String local =
        commands
            .replace(SEEDS, seeds)
            .replace("--host a.db.internal", "--host 127.0.0.1 --port $port --memory 256")
            .replace(" /", " \"$PWD/$host\"/");
    return "port="
        + port
        + "\nfor host in a.db.internal b.db.internal c.db.internal; do (\n"
        + local
        + ") 3>&- & port=$((port + 2)); done\n";
  }

  /// The credentials were issued by the lost cluster.
  private void checkAsApplication(String connection) {
    assertEquals("{\"count\":3,\"price\":19.90}\n", done("get stock lamp" + connection));
    assertEquals("lamp\n", done("get carts ann" + connection));
    done("put stock desk {\"count\":1,\"price\":0.10}" + connection);
    Run total = sql("select sum(price) total from stock", connection);
    assertEquals("total\n20.00\n", total.out(), total.err());
    Run denied = sql("from salaries", connection);
    assertEquals(ExitCode.REFUSED.code(), denied.exit(), denied.err());
    assertTrue(denied.err().contains("may not read table salaries"), denied.err());
  }

  private static Run sql(String query, String connection) {
    List<String> arguments = new ArrayList<>(List.of("sql", query));
    arguments.addAll(List.of(connection.strip().split(" ")));
    return Run.gamut(arguments.toArray(String[]::new));
  }

  private Path path(String name) {
    return directory.resolve(name);
  }

  private static String done(String line) {
    Run run = Run.gamut(line.split(" "));
    assertEquals(0, run.exit(), line + "\n" + run.err());
    return run.out();
  }

  private static String read(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private static void kill(Process shell) {
    List<ProcessHandle> children = shell.descendants().toList();
    children.forEach(ProcessHandle::destroyForcibly);
    shell.destroyForcibly();
    children.forEach(child -> child.onExit().join());
  }
}
