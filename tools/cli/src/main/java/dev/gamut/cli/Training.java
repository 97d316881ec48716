package dev.gamut.cli;

import dev.gamut.base.Text;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/// Does what commands do, for the launcher's cache of loaded classes: shows every page of help,
/// asks a cluster that is not there, and one of one node, which it starts in a temporary folder and
/// ends again.
final class Training {
  private static final int LINES = 5_000;
  private static final int TIMES = 5;
  private static final PrintWriter NOWHERE = new PrintWriter(Writer.nullWriter());

  private Training() {}

  public static void main(String[] arguments) throws IOException {
    Path folder = Files.createTempDirectory("gamut-training");
    try {
      String data = folder.resolve("cluster").toString();
      help(Main.commandLine(NOWHERE, NOWHERE), List.of());
      run("--help");
      var _ = Main.execute(OutputWriter.ofStandardOutput(), NOWHERE, "--version");
      run("no-such-command", "--output", "json");
      run("status", "--data", data);
      String absent = "127.0.0.1:" + freePort();
      run("get", "table", "key", "--server", absent, "--timeout", "0.3", "--receipt");
      run("put", "table", "key", "{}", "--document", "--server", absent, "--timeout", "0.1");
      run("table", "list", "--server", absent, "--timeout", "0.1", "--output", "json");
      run("scan", "table", "--server", absent, "--timeout", "0.1");
      try {
        run("up", "--nodes", "1", "--port", Integer.toString(freePort()), "--data", data);
        use(data, folder.resolve("lines"));
      } finally {
        run("down", "--data", data);
      }
    } finally {
      Folders.delete(folder);
    }
    System.exit(0);
  }

  private static void use(String data, Path lines) throws IOException {
    run("table", "create", "t", "--partition-by", "range", "--replicas", "1", "--data", data);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < LINES; i++) {
      text.append(Text.format("{\"id\":\"%05d\",\"name\":\"line %d\",\"size\":%d}%n", i, i, i * i));
    }
    Files.writeString(lines, text);
    run("import", "t", lines.toString(), "--data", data);
    for (int i = 0; i < TIMES; i++) {
      run("get", "t", Text.format("%05d", i), "--data", data);
      run("get", "t", Text.format("%05d", i), "--data", data, "--receipt", "--output", "json");
      run("put", "t", "key", "{}", "--document", "--data", data);
      run("scan", "t", "--limit", "10", "--data", data);
      run("delete", "t", "key", "--data", data);
    }
    run("table", "list", "--data", data);
    run("table", "show", "t", "--data", data);
    run("status", "--data", data);
    run("status", "--data", data, "--output", "json");
    run("kill", "n1", "--data", data);
    run("start", "n1", "--data", data);
    run("up", "--secure", "--data", data);
    for (int i = 0; i < TIMES; i++) {
      run("get", "t", Text.format("%05d", i), "--data", data);
    }
    run("status", "--data", data);
  }

  /// Returns the first of three consecutive free ports, for a node's native, HTTP and Redis ports.
  static int freePort() throws IOException {
    return ScratchCluster.freePorts(3);
  }

  private static void help(CommandLine command, List<String> path) throws IOException {
    for (Map.Entry<String, CommandLine> below : command.getSubcommands().entrySet()) {
      List<String> longer = new ArrayList<>(path);
      longer.add(below.getKey());
      help(below.getValue(), longer);
      longer.add("--help");
      run(longer.toArray(String[]::new));
    }
  }

  private static void run(String... arguments) throws IOException {
    var _ = Main.execute(NOWHERE, NOWHERE, arguments);
  }
}
