package dev.gamut.cli.local;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.LogSetup;
import dev.gamut.cli.OutputOptions;
import dev.gamut.server.BootstrapFile;
import dev.gamut.server.config.ConfigException;
import dev.gamut.server.config.MemoryPlan;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeConfigFile;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.server.config.ServeSetting;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `gamut serve`: one node in the foreground. This command only says what runs it, an argument a
/// line, and the launcher's process becomes that: so the node gets the signals of whoever started
/// it, and its heap is what its configuration allows.
@Command(
    name = "serve",
    description = {
      "Run one node in the foreground, for example under systemd or in a container.",
      "",
      "The same command line works for every start. With --seeds, a node with an empty data"
          + " directory recovers if the cluster knows its address, and otherwise joins as a new"
          + " node. Three or more seeds that are all empty create a new cluster. Alternatively,"
          + " --config names a file that lists the nodes; see docs/how-to/operate/deploy.md.",
      "",
      "Every option except --new-cluster can also be set in the environment: --data-directory as"
          + " GAMUT_DATA_DIRECTORY, and so on. Options override variables, which override"
          + " the file.",
      "",
      "On SIGTERM and SIGINT, the node finishes the requests in flight and exits. With --output,"
          + " the command line is printed instead of run."
    },
    footer = {
      "",
      "Examples:",
      "  gamut serve --single-node",
      "  gamut serve --host db1 --seeds db1,db2,db3 --data-directory /var/lib/gamut",
      "  gamut serve --config /etc/gamut/node.json",
      "",
      "Exit codes: 0 or 143 the node was stopped or removed from the cluster; 2 the"
          + " configuration or data directory is not usable; 3 the node ran out of memory; 4 it"
          + " stopped with unreplicated async writes; 70 it detected an internal error or a disk"
          + " fault."
    })
public final class ServeCommand implements Callable<Integer> {
  @Mixin private OutputOptions output = new OutputOptions();

  @Mixin private ServeOptions settings = new ServeOptions();

  @Option(
      names = "--new-cluster",
      description = {
        "Use for the first start of a new cluster of one or two nodes whose data"
            + " directories already exist. Without this option, a node with an empty directory"
            + " waits for the other nodes, as it does after a disk replacement."
      })
  private boolean newCluster;

  @Override
  public Integer call() throws IOException {
    NodeOptions options;
    NodeConfig config;
    try {
      options = NodeOptions.of(settings.flags(), System.getenv());
      config = options.read();
      if (newCluster) {
        allowNewCluster(config.dataDirectory());
      }
    } catch (ConfigException invalid) {
      throw CommandException.usage(
          String.valueOf(invalid.getMessage()),
          "Correct the option, variable or file; see `gamut serve --help`.");
    } catch (AccessDeniedException denied) {
      throw CommandException.usage(
          "permission denied: " + denied.getMessage(),
          Text.format(
              "The node's user (%s) needs access to %s, and must own the data directory.",
              ProcessHandle.current().info().user().orElse("see `id -u`"), denied.getFile()));
    }
    NodeOptions sized =
        options.discoversIdentity() ? options.withMemory(config.memoryMebibytes()) : options;
    List<String> command =
        new NodeJvm(List.of(), NodeJvm.NODE).command(sized.arguments(), MemoryPlan.of(config));
    output.say(String.join("\n", command), Map.of("command", command));
    return ExitCode.DONE.code();
  }

  /// The line is not to stay in a service's file: with the next new disk it would begin another
  /// cluster.
  private static void allowNewCluster(Path data) throws IOException {
    if (BootstrapFile.isOfMember(data)) {
      throw CommandException.refused(
          data
              + " belongs to a node that has already served requests, so its cluster is not"
              + " new",
          "Start it without --new-cluster.");
    }
    BootstrapFile.allow(data);
  }

  /// What runs the node of a configuration.
  public static List<String> command(Path configuration) throws IOException {
    Path absolute = configuration.toAbsolutePath().normalize();
    NodeConfig config = NodeConfigFile.read(absolute);
    return new NodeJvm(List.of(), NodeJvm.NODE).command(absolute, MemoryPlan.of(config));
  }

  /// How a node's process is started: the same JDK and jars as this command, in a session of its
  /// own.
  ///
  /// @param prefix what runs the JVM such that it outlives this terminal; may be empty
  /// @param mainClass of the node; takes `--config FILE`
  /// @param compiler the mode that applies unless the environment selects another
  record NodeJvm(List<String> prefix, String mainClass, CompilerMode compiler) {
    static final String NODE = "dev.gamut.server.Main";

    /// With the profiles in an AOT cache, the JVM compiles a method with C2 the first time that its
    /// C1 code reports its counters, by default after 2,048 calls. These options raise that to
    /// 16,384, which halves the work of C2 in the first seconds. They are for nodes that compete
    /// for cores. Delaying C1 as well would slow the first requests by a fifth.
    private static final List<String> COMPILATION_THRESHOLDS =
        List.of("-XX:Tier2InvokeNotifyFreqLog=14", "-XX:Tier2BackedgeNotifyFreqLog=17");

    /// The largest node whose free `malloc` memory is returned to the kernel periodically. A trim
    /// blocks allocation while it visits every free block, so its cost grows with the block cache.
    private static final long TRIMMED_BYTES_MAX = 1L << 30;

    NodeJvm {
      prefix = List.copyOf(prefix);
    }

    NodeJvm(List<String> prefix, String mainClass) {
      this(prefix, mainClass, CompilerMode.FULL);
    }

    /// Returns these settings for nodes that exit before they gain from the optimizing compiler.
    NodeJvm brief() {
      return new NodeJvm(prefix, mainClass, CompilerMode.C1);
    }

    /// Returns these settings for a node that shares the host with the rest of its cluster.
    NodeJvm inLocalCluster(ClusterFile cluster, int hostCores) {
      CompilerMode shared =
          CompilerMode.forLocalNodes(cluster.members().size(), cluster.loops(), hostCores);
      return compiler == CompilerMode.FULL ? new NodeJvm(prefix, mainClass, shared) : this;
    }

    static NodeJvm ofThisProcess() {
      return new NodeJvm(detached(), NODE);
    }

    /// `setsid` takes a process away from the terminal; where there is none, `nohup` at least keeps
    /// it when the terminal goes.
    private static List<String> detached() {
      for (String tool : List.of("/usr/bin/setsid", "/bin/setsid", "/usr/bin/nohup")) {
        if (Files.isExecutable(Path.of(tool))) {
          return List.of(tool);
        }
      }
      return List.of();
    }

    /// The heap, the direct buffers and the thread pools are sized by the node's memory plan. The
    /// parallel collector keeps the objects of one replica together. The heap starts at its full
    /// size, because without adaptive sizing the young generation would never grow.
    ///
    /// Compact object headers are refused by name, so that no variable of the environment asks for
    /// them either: with them the compiler of JDK 25 may lose the first bytes of a copied array
    /// without a word (JDK-8380060).
    List<String> command(List<String> arguments, MemoryPlan memory) throws IOException {
      int hostCores = Runtime.getRuntime().availableProcessors();
      List<String> command = new ArrayList<>(prefix);
      command.addAll(allocatorSettings(System.getenv()));
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.add("-Xms" + (memory.heapBytes() >> 20) + "m");
      command.add("-Xmx" + (memory.heapBytes() >> 20) + "m");
      command.add("-XX:MaxDirectMemorySize=" + memory.bufferBytes());
      CompilerMode mode = compiler.unlessSetIn(System.getenv());
      command.addAll(mode.options());
      command.add("-XX:+UseParallelGC");
      command.add("-XX:ParallelGCThreads=" + memory.collectorThreads(hostCores));
      command.add("-XX:ActiveProcessorCount=" + memory.cores(hostCores));
      command.add("-XX:-UseAdaptiveSizePolicy");
      command.add("-XX:-UseCompactObjectHeaders");
      command.add("-XX:+ExitOnOutOfMemoryError");
      if (memory.totalBytes() <= TRIMMED_BYTES_MAX
          && "Linux".equals(System.getProperty("os.name"))) {
        command.add("-XX:TrimNativeHeapInterval=5000");
      }
      // Disables Brotli, whose library a killed node would leave in the temporary directory.
      command.add("-Dbrotli4j.library.path=");
      command.add("-D" + LogSetup.PROPERTY + "=" + LogSetup.NODE);
      String build = System.getProperty("gamut.build");
      if (build != null) {
        command.add("@" + Path.of(build, "lib", "jvm.options"));
        command.add("-Djava.library.path=" + Path.of(build, "native"));
        Path cache = Path.of(System.getProperty("gamut.classes", ""), "node.aot");
        command.addAll(cacheOptions(cache, mode, memory));
      } else {
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
      }
      command.add("-cp");
      command.add(System.getProperty("java.class.path"));
      command.add(mainClass);
      command.addAll(arguments);
      return command;
    }

    List<String> command(Path config, MemoryPlan memory) throws IOException {
      return command(List.of(ServeSetting.CONFIG.flag(), config.toString()), memory);
    }

    /// Returns the command prefix that keeps glibc's `malloc` from retaining freed memory. With
    /// several arenas, each grows toward the size of the whole block cache. The fixed threshold
    /// gives memtables mappings of their own, which are released when they are flushed. Other
    /// allocators ignore both variables, and values in the caller's environment take precedence.
    static List<String> allocatorSettings(Map<String, String> environment) {
      return List.of(
          "/usr/bin/env",
          setting(environment, "MALLOC_ARENA_MAX", "1"),
          setting(environment, "MALLOC_MMAP_THRESHOLD_", "131072"));
    }

    private static String setting(Map<String, String> environment, String name, String value) {
      return name + "=" + environment.getOrDefault(name, value);
    }

    /// Returns the options for the launcher's AOT cache, which may not exist yet. A node without
    /// the optimizing compiler always has memory for it. Another node logs a cache that is too
    /// large.
    static List<String> cacheOptions(Path cache, CompilerMode mode, MemoryPlan memory)
        throws IOException {
      if (!Files.isReadable(cache)) {
        return List.of();
      }
      long bytes = Files.size(cache);
      if (mode != CompilerMode.C1 && bytes > memory.aotCacheBytesMax()) {
        return List.of("-D" + MemoryPlan.SKIPPED_AOT_CACHE_PROPERTY + "=" + bytes);
      }
      List<String> options = new ArrayList<>(List.of("-XX:AOTCache=" + cache));
      if (mode == CompilerMode.LIMITED) {
        options.addAll(COMPILATION_THRESHOLDS);
      }
      return options;
    }
  }
}
