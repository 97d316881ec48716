package dev.gamut.commands.simulate;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// Identifies the running build by the contents of Gamut's classes and resources. Unlike a commit
/// hash, the fingerprint covers uncommitted changes and is available in a release.
final class BuildFingerprint {
  private static final String ROOT = "dev/gamut/";

  private BuildFingerprint() {}

  static String compute() throws IOException {
    SortedSet<String> files = new TreeSet<>();
    for (URL root : Collections.list(BuildFingerprint.class.getClassLoader().getResources(ROOT))) {
      if (root.openConnection() instanceof JarURLConnection connection) {
        addJar(connection, files);
      } else {
        addDirectory(Path.of(URI.create(root.toString())), files);
      }
    }
    if (files.isEmpty()) {
      throw new IOException("cannot identify this build: its classes cannot be listed");
    }
    return Long.toHexString(checksum(String.join("\n", files).getBytes(StandardCharsets.UTF_8)));
  }

  private static void addJar(JarURLConnection connection, SortedSet<String> files)
      throws IOException {
    // The cached file is shared, and must not be closed.
    connection.setUseCaches(false);
    try (JarFile jar = connection.getJarFile()) {
      jar.stream()
          .filter(entry -> entry.getName().startsWith(ROOT) && !entry.isDirectory())
          .forEach(entry -> files.add(entry.getName() + " " + entry.getCrc()));
    }
  }

  private static void addDirectory(Path root, SortedSet<String> files) throws IOException {
    try (Stream<Path> walk = Files.walk(root)) {
      for (Path file : walk.filter(Files::isRegularFile).toList()) {
        files.add(ROOT + root.relativize(file) + " " + checksum(Files.readAllBytes(file)));
      }
    }
  }

  private static long checksum(byte[] bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes);
    return crc.getValue();
  }
}
