package dev.gamut.cli.local;

import dev.gamut.cli.Run;
import dev.gamut.cli.local.LocalCluster.Signal;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.rocksdb.RocksLibrary;
import dev.gamut.server.Main;
import dev.gamut.server.config.NodeConfig;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/// Node processes of a test start in a third of the processor time: as those of a release do, they
/// find the store's native code unpacked and their classes loaded. Whichever test class is first
/// prepares that for all in `target/nodes`, which is what the launcher calls a build.
///
/// No process lives for long enough to earn back what the optimizing compiler takes.
public final class PreparedNodes implements TestInstancePreConstructCallback, AfterAllCallback {
  private static final Path BUILD = Path.of("target", "nodes").toAbsolutePath();
  private static final Path CLASSES = BUILD.resolve("classes.jsa");
  private static final Path OPTIONS = BUILD.resolve("lib").resolve("jvm.options");
  private static final long DUMP_SECONDS_MAX = 120;

  /// Of the test's own process; null while that is not changed.
  private @Nullable String classPath;

  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext test)
      throws Exception {
    if (System.getProperty("gamut.build") != null) {
      return;
    }
    Files.createDirectories(BUILD);
    try (FileChannel file =
            FileChannel.open(
                BUILD.resolveSibling("nodes.lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        FileLock _ = file.lock()) {
      classPath = System.getProperty("java.class.path");
      System.setProperty("gamut.build", BUILD.toString());
      prepare(classPath);
    }
  }

  @Override
  public void afterAll(ExtensionContext test) {
    if (classPath != null) {
      System.setProperty("java.class.path", classPath);
      System.clearProperty("gamut.build");
    }
  }

  /// Classes are shared only by processes whose class path begins with the same jars, and folders
  /// have none to share.
  private static void prepare(String classPath) throws IOException, InterruptedException {
    List<String> jars = new ArrayList<>(List.of(classPath.split(File.pathSeparator)));
    jars.removeIf(entry -> !Files.isRegularFile(Path.of(entry)));
    String packed = String.join(File.pathSeparator, jars);
    System.setProperty("java.class.path", packed);
    Path known = BUILD.resolve("jars");
    String current = described(jars);
    if (!Files.exists(known) || !Files.readString(known).equals(current)) {
      Folders.delete(BUILD);
      RocksLibrary.unpackInto(BUILD.resolve("native"));
      Files.createDirectories(OPTIONS.getParent());
      if (isPackaged()) {
        writeOptions("-XX:ArchiveClassesAtExit=" + CLASSES);
        startAndEndOne();
        writeOptions("-XX:SharedArchiveFile=" + CLASSES);
      } else {
        writeOptions("");
      }
      Files.writeString(known, current);
    }
    System.setProperty("java.class.path", packed + File.pathSeparator + classPath);
  }

  /// Not where an editor has compiled a node's classes into folders.
  private static boolean isPackaged() {
    return Main.class.getProtectionDomain().getCodeSource().getLocation().getPath().endsWith("jar");
  }

  private static String described(List<String> jars) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String jar : jars) {
      text.append(jar).append(' ').append(Files.getLastModifiedTime(Path.of(jar))).append('\n');
    }
    return text.toString();
  }

  private static void writeOptions(String ofClasses) throws IOException {
    Path file = Path.of("../../tools/launcher/jvm.options");
    List<String> options = new ArrayList<>(Files.readAllLines(file));
    options.add("-XX:TieredStopAtLevel=1");
    options.add("-Xlog:cds=off");
    options.add(ofClasses);
    Files.write(OPTIONS, options);
  }

  /// It writes the classes that it has loaded once it is told to end.
  private static void startAndEndOne() throws IOException, InterruptedException {
    Path folder = BUILD.resolve("cluster");
    try (ScratchCluster scratch =
        ScratchCluster.start(folder, 1, NodeConfig.MEMORY_MEBIBYTES_MIN)) {
      for (String command : List.of("table create t", "put t key value", "get t key", "status")) {
        Run.gamut((command + " --data " + folder).split(" "));
      }
      ProcessHandle node = scratch.cluster().nodes().getFirst().process().orElseThrow();
      Signal.TERM.send(node);
      node.onExit().orTimeout(DUMP_SECONDS_MAX, TimeUnit.SECONDS).join();
    }
    Folders.delete(folder);
  }
}
