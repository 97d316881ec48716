package dev.gamut.sql;

import dev.gamut.base.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Locates DuckDB's JDBC driver. The jar has 85 MB, mostly native code, so it is not part of a
/// release and is downloaded on first use. Its checksum is verified at every start.
final class DuckDbJar {
  private static final String VERSION = "1.5.6.0";
  private static final String SHA_256 =
      "04ae3375d7c40dc88dc9bf0014b82ba5e66715564584af4e3abea39c7ba144d3";
  private static final String JAR = "duckdb_jdbc-" + VERSION + ".jar";
  private static final String PATH = "org/duckdb/duckdb_jdbc/" + VERSION + "/" + JAR;
  private static final String CENTRAL = "https://repo1.maven.org/maven2/";

  /// For connecting, and for each read.
  private static final int TIMEOUT_MILLIS = 30_000;

  /// The jar that this process has verified.
  private static @Nullable Path verified;

  private DuckDbJar() {}

  static synchronized Path find(Consumer<String> progress) throws IOException {
    if (verified == null) {
      verified = locate(progress);
    }
    return verified;
  }

  private static Path locate(Consumer<String> progress) throws IOException {
    Path home = Path.of(System.getProperty("user.home"));
    Path known = home.resolve(".m2/repository").resolve(PATH);
    if (Files.isRegularFile(known) && isIntact(known)) {
      return known;
    }
    String cache = System.getenv("XDG_CACHE_HOME");
    Path directory =
        (cache == null || cache.isBlank() ? home.resolve(".cache") : Path.of(cache))
            .resolve("gamut");
    Path jar = directory.resolve(JAR);
    if (!Files.isRegularFile(jar)) {
      Files.createDirectories(directory);
      fetch(jar, progress);
    } else if (!isIntact(jar)) {
      throw QueryException.unavailable(
          jar + " is not DuckDB " + VERSION + ": SHA-256 checksum mismatch",
          "Delete the file to download it again, or replace it with an intact copy.");
    }
    return jar;
  }

  private static void fetch(Path jar, Consumer<String> progress) throws IOException {
    String repository = System.getenv("GAMUT_MAVEN_REPOSITORY");
    String from = repository == null || repository.isBlank() ? CENTRAL : repository.strip() + "/";
    URI source = URI.create(from + PATH);
    progress.accept("fetching DuckDB " + VERSION + ", 85 MB, once");
    Path part = Files.createTempFile(jar.getParent(), JAR, ".part");
    part.toFile().deleteOnExit();
    try {
      download(source, part);
    } catch (IOException e) {
      throw QueryException.unavailable(
          Text.format("DuckDB cannot be fetched from %s: %s", source, e),
          "Set GAMUT_MAVEN_REPOSITORY to a repository that this machine reaches, or copy "
              + JAR
              + " to "
              + jar.getParent()
              + ".");
    }
    if (!isIntact(part)) {
      throw QueryException.unavailable(
          source + " is not DuckDB " + VERSION + ": SHA-256 checksum mismatch",
          "Set GAMUT_MAVEN_REPOSITORY to another repository.");
    }
    Files.move(part, jar, StandardCopyOption.ATOMIC_MOVE);
  }

  private static void download(URI source, Path file) throws IOException {
    URLConnection connection = source.toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (InputStream in = connection.getInputStream();
        OutputStream out = Files.newOutputStream(file)) {
      long _ = in.transferTo(out);
    }
  }

  private static boolean isIntact(Path jar) throws IOException {
    MessageDigest digest = sha256();
    try (InputStream in = new DigestInputStream(Files.newInputStream(jar), digest)) {
      long _ = in.transferTo(OutputStream.nullOutputStream());
    }
    return HexFormat.of().formatHex(digest.digest()).equals(SHA_256);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
