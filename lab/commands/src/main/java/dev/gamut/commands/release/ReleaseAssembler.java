package dev.gamut.commands.release;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// Turns a copy of a build into the release for one platform, for `./gamut package`.
///
/// 1. Deletes the jars of other platforms, and removes them from the two class paths.
/// 2. Unpacks the platform's native libraries into `native`, and removes them from the RocksDB jar.
/// 3. Stores Gamut's own jars uncompressed. Third-party jars other than RocksDB's are unchanged.
/// 4. Writes the third-party notices and the SBOM from the files that remain.
///
/// The arguments are the release directory, the platform, Maven's SBOM of the build, and the
/// directory of license texts.
final class ReleaseAssembler {
  private static final String CLASS_PATH_JAR = "gamut.jar";
  private static final String DATA_CLASS_PATH_JAR = "data-commands.jar";

  private ReleaseAssembler() {}

  public static void main(String[] arguments) {
    try {
      assemble(
          Path.of(arguments[0]),
          ReleasePlatform.of(arguments[1]),
          Path.of(arguments[2]),
          Path.of(arguments[3]));
    } catch (IOException e) {
      System.err.println("gamut: " + e);
      System.exit(1);
    }
  }

  private static void assemble(Path release, ReleasePlatform platform, Path bom, Path licenses)
      throws IOException {
    Path natives = Files.createDirectories(release.resolve("native"));
    List<Path> jars = new ArrayList<>();
    for (Path jar : list(release.resolve("lib"))) {
      String name = name(jar);
      if (!platform.needs(name)) {
        Files.delete(jar);
      } else if (name.endsWith(".jar")
          && !name.equals(CLASS_PATH_JAR)
          && !name.equals(DATA_CLASS_PATH_JAR)) {
        jars.add(jar);
      }
    }
    for (Path jar : jars) {
      if (name(jar).startsWith("rocksdbjni-")) {
        unpack(jar, platform.rocksLibrary(), natives);
        // The library for musl stays in the jar, from where RocksDB loads it on Alpine Linux.
        rewrite(
            jar,
            ZipEntry.DEFLATED,
            name -> !name.startsWith("librocksdbjni") || platform.isMuslLibrary(name));
      } else if (name(jar).startsWith("netty-transport-native-epoll-")) {
        unpack(jar, ".so", natives);
      } else if (name(jar).startsWith("gamut-")) {
        // The archive compresses across classes, whereas a jar compresses each one separately.
        rewrite(jar, ZipEntry.STORED, _ -> true);
      }
    }
    retainInClassPath(release.resolve("lib").resolve(CLASS_PATH_JAR), jars);
    retainInClassPath(release.resolve("lib").resolve(DATA_CLASS_PATH_JAR), jars);
    Files.writeString(
        release.resolve("THIRD-PARTY-NOTICES.txt"),
        new ThirdPartyNotices(release, licenses).render(jars));
    Files.writeString(
        release.resolve("sbom.cdx.json"),
        Sbom.render(Files.readString(bom), platform, jars, list(natives)));
    Files.writeString(natives.resolve("platform"), platform.label() + "\n");
  }

  private static void unpack(Path jar, String suffix, Path directory) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      ZipEntry library =
          zip.stream()
              .filter(entry -> entry.getName().endsWith(suffix))
              .findFirst()
              .orElseThrow(() -> new IOException(name(jar) + " contains no " + suffix));
      try (InputStream content = zip.getInputStream(library)) {
        Files.copy(content, directory.resolve(name(Path.of(library.getName()))));
      }
    }
  }

  /// Replaces a jar by a copy of the selected entries, with the given compression method.
  private static void rewrite(Path jar, int method, Predicate<String> isRetained)
      throws IOException {
    Path rewritten = jar.resolveSibling(name(jar) + ".new");
    try (ZipFile from = new ZipFile(jar.toFile());
        ZipOutputStream to = new ZipOutputStream(Files.newOutputStream(rewritten))) {
      for (ZipEntry entry : from.stream().toList()) {
        String name = entry.getName();
        if (isRetained.test(name)) {
          ZipEntry copy = new ZipEntry(name);
          copy.setTimeLocal(entry.getTimeLocal());
          copy.setMethod(method);
          copy.setSize(entry.getSize());
          copy.setCrc(entry.getCrc());
          to.putNextEntry(copy);
          from.getInputStream(entry).transferTo(to);
          to.closeEntry();
        }
      }
    }
    Files.move(rewritten, jar, StandardCopyOption.REPLACE_EXISTING);
  }

  /// Removes all but these jars from the class path in the manifest of `file`.
  private static void retainInClassPath(Path file, List<Path> jars) throws IOException {
    Manifest manifest;
    try (JarFile jar = new JarFile(file.toFile())) {
      manifest = jar.getManifest();
    }
    Attributes attributes = manifest.getMainAttributes();
    List<String> names =
        new ArrayList<>(List.of(attributes.getValue(Attributes.Name.CLASS_PATH).split(" ")));
    names.retainAll(jars.stream().map(ReleaseAssembler::name).toList());
    attributes.put(Attributes.Name.CLASS_PATH, String.join(" ", names));
    new JarOutputStream(Files.newOutputStream(file), manifest).close();
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }
}
