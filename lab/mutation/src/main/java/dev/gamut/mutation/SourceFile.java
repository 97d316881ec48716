package dev.gamut.mutation;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.classpath.ClassloaderByteArraySource;

/// A Java source file whose classes are on the class path.
///
/// @param root the source directory, such as `database/node/src/main/java`
/// @param name the path below the root, such as `dev/gamut/node/Node.java`
record SourceFile(Path root, String name) {
  static final ClassByteArraySource CLASSES = ClassloaderByteArraySource.fromContext();

  static final List<String> SIMULATED_MODULES =
      List.of(
          "clients/java",
          "common/model",
          "common/rpc",
          "common/wire",
          "database/backup",
          "database/jobs",
          "database/node",
          "database/redis",
          "database/replication",
          "database/storage");

  /// Code that the simulator replaces because it uses real threads, files or sockets, and metrics.
  private static final Pattern NOT_SIMULATED =
      Pattern.compile(
          "dev/gamut/(backup/storage/|jobs/runner/|node/metrics/"
              + "|client/(Async|Embedded|CallLoop|ChangePublisher|Providers))");

  /// Returns the product code that the simulator is expected to test.
  static List<SourceFile> simulated(Path checkout) throws IOException {
    List<SourceFile> sources = new ArrayList<>();
    for (String module : SIMULATED_MODULES) {
      Path root = checkout.resolve(module).resolve("src/main/java");
      try (Stream<Path> files = Files.walk(root)) {
        files
            .map(file -> root.relativize(file).toString())
            .filter(name -> name.endsWith(".java") && !name.endsWith("-info.java"))
            .filter(name -> !NOT_SIMULATED.matcher(name).lookingAt())
            .sorted()
            .forEach(name -> sources.add(new SourceFile(root, name)));
      }
    }
    return sources;
  }

  static byte[] classFile(String className) {
    return CLASSES
        .getBytes(className)
        .orElseThrow(() -> new IllegalStateException(className + " is not on the class path"));
  }

  Path path() {
    return root.resolve(name);
  }

  /// Returns the internal names of the top-level class and of all classes nested in it.
  List<String> classNames() {
    String topLevel = name.substring(0, name.lastIndexOf('.'));
    List<String> names = new ArrayList<>(List.of(topLevel));
    ClassFile.of()
        .parse(classFile(topLevel))
        .findAttribute(Attributes.nestMembers())
        .ifPresent(nest -> nest.nestMembers().forEach(each -> names.add(each.asInternalName())));
    return names;
  }
}
