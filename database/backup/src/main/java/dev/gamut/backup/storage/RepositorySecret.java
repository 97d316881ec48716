package dev.gamut.backup.storage;

import dev.gamut.backup.BackupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// The key or passphrase that unlocks an encrypted repository.
public final class RepositorySecret {
  /// The shortest secret with which a repository is encrypted.
  private static final int LENGTH_MIN = 12;

  private static final int FILE_BYTES_MAX = 64 << 10;
  private static final int GENERATED_BYTES = 32;
  private static final int ITERATIONS = 600_000;

  private final String value;
  private final String source;
  private final int iterations;

  private RepositorySecret(String value, String source, int iterations) {
    this.iterations = iterations;
    this.value = value;
    this.source = source;
  }

  /// @param source where it comes from, for messages
  public static RepositorySecret ofText(String text, String source) {
    String value = text.replace("\r\n", "\n").strip();
    if (value.isEmpty()) {
      throw BackupException.usage(
          source + " is empty", "Create a key with `gamut backup key create FILE`.");
    }
    return new RepositorySecret(
        Normalizer.normalize(value, Normalizer.Form.NFC), source, ITERATIONS);
  }

  /// Reads a file with text, whose encoding and line ends do not matter, or with random bytes.
  public static RepositorySecret ofFile(Path file) {
    String source = "the key file " + file;
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(FILE_BYTES_MAX + 1);
    } catch (IOException e) {
      String why =
          switch (e) {
            case NoSuchFileException _ -> "it does not exist";
            case AccessDeniedException _ -> "permission denied";
            default -> String.valueOf(e.getMessage());
          };
      throw BackupException.usage(
          "cannot read " + source + ": " + why, "Check the path and its permissions.");
    }
    if (bytes.length > FILE_BYTES_MAX) {
      throw BackupException.usage(
          source + " is larger than 64 KiB", "Specify a file with a key or a passphrase.");
    }
    String text = text(bytes);
    return ofText(text == null ? Base64.getEncoder().encodeToString(bytes) : text, source);
  }

  /// Returns null if the bytes are not text.
  private static @Nullable String text(byte[] bytes) {
    boolean isUtf16 =
        bytes.length >= 2
            && ((bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe)
                || (bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff));
    try {
      String text =
          (isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
              .newDecoder()
              .decode(ByteBuffer.wrap(bytes))
              .toString();
      return text.startsWith("\uFEFF") ? text.substring(1) : text;
    } catch (CharacterCodingException _) {
      return null;
    }
  }

  /// Returns the contents of a new key file.
  public static String generate() {
    byte[] key = new byte[GENERATED_BYTES];
    new SecureRandom().nextBytes(key);
    return Base64.getEncoder().encodeToString(key) + "\n";
  }

  void requireStrong() {
    if (value.length() < LENGTH_MIN) {
      throw BackupException.usage(
          source + " has fewer than " + LENGTH_MIN + " characters",
          "Use a longer passphrase, or create a key with `gamut backup key create FILE`.");
    }
  }

  /// Returns the PBKDF2 iterations of the key files that are written for this secret.
  int iterations() {
    return iterations;
  }

  RepositorySecret withIterations(int count) {
    return new RepositorySecret(value, source, count);
  }

  /// Returns whether another secret is the same key or passphrase, whatever its source.
  public boolean hasValueOf(@Nullable RepositorySecret other) {
    return other != null && value.equals(other.value);
  }

  char[] characters() {
    return value.toCharArray();
  }

  /// Returns where the secret comes from, never the secret.
  @Override
  public String toString() {
    return source;
  }
}
