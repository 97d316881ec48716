package dev.gamut.cli;

import dev.gamut.base.Text;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs the commands of the [DataClassPath] with and without TLS, for their AOT cache. Each class
/// in the cache delays every start, so this process does nothing else: other processes start the
/// node and create the tables.
///
/// The arguments are the command line that runs `gamut`. The exit code is 1 if a command had an
/// unexpected result; the JVM still writes the cache.
final class DataTraining {
  private static final String TRANSACTION =
      "{\"items\": [{\"table\": \"t\", \"key\": \"c\", \"document\": {\"n\": 3}}]}";

  private final List<String> launcher;
  private final Path folder;
  private boolean hasFailed;

  private DataTraining(List<String> launcher, Path folder) {
    this.launcher = launcher;
    this.folder = folder;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("gamut-training");
    DataTraining training = new DataTraining(List.of(arguments), folder);
    try {
      training.train();
    } finally {
      training.launch("down");
      Folders.delete(folder);
    }
    System.exit(training.hasFailed ? 1 : 0);
  }

  private void train() throws IOException, InterruptedException {
    int port = Training.freePort();
    launch("up --nodes 1 --secure --accept-plain --port " + port);
    if (hasFailed) {
      return;
    }
    launch("table create t --replicas 1 --partitions 1 --changes 1h");
    launch("table create s --replicas 1 --partitions 1 --strategy leaderless --conflict add-wins");
    launch("index create t by-n --field n");
    Path transaction = folder.resolve("transaction.json");
    Files.writeString(transaction, TRANSACTION);
    useItems(transaction, "--server", "127.0.0.1:" + port);
    useItems(transaction, "--data", cluster());
    var _ =
        Main.execute(
            OutputWriter.ofStandardOutput(),
            new PrintWriter(new StringWriter()),
            "get",
            "t",
            "a",
            "--data",
            cluster());
  }

  private void useItems(Path transaction, String option, String cluster) throws IOException {
    for (String line :
        List.of(
            "put t a {\"n\":1}",
            "put t b text --ttl 1h --receipt",
            "get t a",
            "get t a --receipt --output json",
            "update t a --add n=1",
            "scan t --limit 10",
            "count t",
            "query t by-n 2",
            "watch t --from start --limit 1 --wait 30s",
            "set add s a red",
            "set list s a",
            "delete t b")) {
      run(ExitCode.DONE, line, option, cluster);
    }
    run(ExitCode.DONE, "transaction", transaction.toString(), option, cluster);
    run(ExitCode.REFUSED, "get t missing", option, cluster);
    run(ExitCode.REFUSED, "put t a text --if-absent", option, cluster);
    run(ExitCode.REFUSED, "get missing a", option, cluster);
  }

  private String cluster() {
    return folder.resolve("cluster").toString();
  }

  private void run(ExitCode expected, String line, String... more) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
    arguments.addAll(List.of(more));
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed);
    int exit = Main.execute(out, out, arguments.toArray(String[]::new));
    if (exit != expected.code()) {
      hasFailed = true;
      System.out.println(Text.format("`%s` exited with %d: %s", line, exit, printed));
    }
  }

  private void launch(String line) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(launcher);
    command.addAll(List.of(line.split(" ")));
    command.addAll(List.of("--data", cluster()));
    hasFailed |= new ProcessBuilder(command).inheritIO().start().waitFor() != 0;
  }
}
