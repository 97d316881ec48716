package dev.gamut.cli;

import dev.gamut.rocksdb.RocksLibrary;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/// Makes a build ready to run, so that less is left to do at every start: renews the class files of
/// picocli, unpacks the native code of RocksDB and Netty, and writes `gamut.jar`, which has no
/// classes and names all other jars. They are found beside it, wherever the build is moved to. A
/// second such jar lists the [DataClassPath].
///
/// Takes the build's folder, with the jars in `lib`.
final class Preparation {
  private Preparation() {}

  public static void main(String[] arguments) throws IOException {
    Path build = Path.of(arguments[0]);
    Path lib = build.resolve("lib");
    RocksLibrary.unpackInto(build.resolve("native"));
    List<Path> jars = jars(lib);
    for (Path jar : jars) {
      String name = jar.getFileName().toString();
      if (name.startsWith("picocli-")) {
        ClassFileUpgrade.renew(jar);
      } else if (name.startsWith("netty-transport-native-epoll-")) {
        unpackLibraries(jar, build.resolve("native"));
      }
    }
    writeMainJar(lib.resolve("gamut.jar"), jars);
    writeMainJar(
        lib.resolve(DataClassPath.JAR),
        jars.stream().filter(jar -> DataClassPath.includes(jar.getFileName().toString())).toList());
  }

  /// Netty looks in `java.library.path` before it copies a library to a temporary file. The name of
  /// each library includes its architecture.
  private static void unpackLibraries(Path jar, Path directory) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().filter(each -> each.getName().endsWith(".so")).toList()) {
        Path library = directory.resolve(Path.of(entry.getName()).getFileName());
        Files.write(library, zip.getInputStream(entry).readAllBytes());
      }
    }
  }

  private static void writeMainJar(Path file, List<Path> jars) throws IOException {
    String names =
        jars.stream().map(jar -> jar.getFileName().toString()).collect(Collectors.joining(" "));
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, names);
    new JarOutputStream(Files.newOutputStream(file), manifest).close();
  }

  private static List<Path> jars(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
  }

  /// Rewrites a library's classes for the launcher's cache of loaded ones, which holds none of a
  /// format from before Java 6: those would be read and verified, slowly, at each start. The code
  /// stays as it is; what newer formats want beside it, the types at each branch, is worked out.
  static final class ClassFileUpgrade {
    private static final int JAVA_8 = ClassFile.JAVA_8_VERSION;

    private ClassFileUpgrade() {}

    /// The jar gets a new file under its name.
    static void renew(Path jar) throws IOException {
      Path renewed = jar.resolveSibling(jar.getFileName() + ".new");
      try (ZipFile from = new ZipFile(jar.toFile());
          ZipOutputStream to = new ZipOutputStream(Files.newOutputStream(renewed))) {
        ClassFile format =
            ClassFile.of(
                ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
                ClassFile.ClassHierarchyResolverOption.of(
                    ClassHierarchyResolver.ofResourceParsing(type -> find(from, type))
                        .orElse(ClassHierarchyResolver.defaultResolver())));
        for (ZipEntry entry : from.stream().toList()) {
          byte[] content = from.getInputStream(entry).readAllBytes();
          to.putNextEntry(new ZipEntry(entry.getName()));
          to.write(entry.getName().endsWith(".class") ? renew(format, content) : content);
          to.closeEntry();
        }
      }
      // Not into the old file, which others may have linked.
      Files.move(renewed, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    private static byte[] renew(ClassFile format, byte[] content) {
      ClassModel model = format.parse(content);
      if (model.majorVersion() >= JAVA_8) {
        return content;
      }
      ClassTransform code =
          ClassTransform.transformingMethodBodies((to, element) -> to.with(element));
      return format.transformClass(
          model, code.andThen(ClassTransform.endHandler(to -> to.withVersion(JAVA_8, 0))));
    }

    private static @Nullable InputStream find(ZipFile jar, ClassDesc type) {
      String descriptor = type.descriptorString();
      ZipEntry entry = jar.getEntry(descriptor.substring(1, descriptor.length() - 1) + ".class");
      try {
        return entry == null
            ? null
            : new ByteArrayInputStream(jar.getInputStream(entry).readAllBytes());
      } catch (IOException e) {
        throw new IllegalStateException("the jar cannot be read", e);
      }
    }
  }
}
