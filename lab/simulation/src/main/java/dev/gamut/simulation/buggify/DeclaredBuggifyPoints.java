package dev.gamut.simulation.buggify;

import dev.gamut.backup.BackupException;
import dev.gamut.base.Buggify;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.client.Gamut;
import dev.gamut.jobs.TableJobSupervisor;
import dev.gamut.model.Catalog;
import dev.gamut.node.Node;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.resilience.RetryBudget;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.wire.Envelope;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the buggify points in the class files of the product, including those that no run loads.
public final class DeclaredBuggifyPoints {
  /// One class of each simulated module.
  private static final List<Class<?>> MODULES =
      List.of(
          NodeId.class,
          Catalog.class,
          Envelope.class,
          RequestChannel.class,
          RetryBudget.class,
          Gamut.class,
          RaftConfig.class,
          JournalConfig.class,
          Node.class,
          TableJobSupervisor.class,
          RedisService.class,
          BackupException.class);

  private static final String DESCRIPTOR_PREFIX = "Ldev/gamut/base/Buggify$";
  private static final Pattern NAME = Pattern.compile("[a-z0-9-]+(\\.[a-z0-9-]+)+");
  private static final SortedSet<String> NAMES = scan(MODULES);

  private DeclaredBuggifyPoints() {}

  /// Returns the names of all points.
  public static SortedSet<String> names() {
    return NAMES;
  }

  static SortedSet<String> scan(List<Class<?>> modules) {
    Map<String, Buggify.Point> points = new HashMap<>();
    try {
      for (Path location :
          modules.stream().map(DeclaredBuggifyPoints::location).distinct().toList()) {
        if (Files.isDirectory(location)) {
          scanTree(location, points);
        } else {
          try (FileSystem jar = FileSystems.newFileSystem(location)) {
            scanTree(jar.getPath("/"), points);
          }
        }
      }
    } catch (IOException | ReflectiveOperationException e) {
      throw new IllegalStateException("cannot list the buggify points", e);
    }
    return Collections.unmodifiableSortedSet(new TreeSet<>(points.keySet()));
  }

  private static Path location(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  private static void scanTree(Path root, Map<String, Buggify.Point> points)
      throws IOException, ReflectiveOperationException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(DESCRIPTOR_PREFIX)) {
          String name = root.relativize(file).toString().replace(".class", "").replace('/', '.');
          addFields(Class.forName(name), points);
        }
      }
    }
  }

  private static void addFields(Class<?> type, Map<String, Buggify.Point> points)
      throws IllegalAccessException {
    for (Field field : type.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers())
          && Buggify.Point.class.isAssignableFrom(field.getType())) {
        field.setAccessible(true);
        Buggify.Point point = (Buggify.Point) field.get(null);
        Invariant.check(
            NAME.matcher(point.name()).matches() && points.put(point.name(), point) == null,
            "%s needs a unique name of the form subsystem.what",
            field);
      }
    }
  }
}
