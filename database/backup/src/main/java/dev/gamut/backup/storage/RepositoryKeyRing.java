package dev.gamut.backup.storage;

import dev.gamut.backup.BackupException;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The data keys of an encrypted repository. Each file in `keys/` contains them, encrypted with a
/// key that PBKDF2 derives from a [RepositorySecret]. See `docs/internals/formats/backup.md`.
public final class RepositoryKeyRing {
  private static final int FORMAT = 1;

  private static final int ITERATIONS_MAX = 20_000_000;
  private static final int SALT_BYTES = 16;
  private static final int ENTRY_BYTES = Long.BYTES + 2 * AesGcmCipher.KEY_BYTES;

  /// The oldest first.
  private final List<DataKey> keys = new ArrayList<>();

  /// The files that the keys were read from.
  private final List<String> files = new ArrayList<>();

  /// @param naming the HMAC key for chunk names, which a rotation retains
  record DataKey(long id, Bytes encryption, Bytes naming) {}

  private RepositoryKeyRing() {}

  /// Returns the names of a repository's key files; empty if it is not encrypted.
  public static List<String> files(BackupStorage storage) throws IOException {
    return storage.list(RepositoryLayout.KEYS).stream()
        .map(BackupStorage.Stored::name)
        .filter(name -> !RepositoryLayout.isTemporary(name))
        .sorted()
        .toList();
  }

  static RepositoryKeyRing create(BackupStorage storage, RepositorySecret secret)
      throws IOException {
    RepositoryKeyRing ring = new RepositoryKeyRing();
    ring.addKey(Bytes.wrap(AesGcmCipher.random(AesGcmCipher.KEY_BYTES)));
    var _ = ring.write(storage, secret);
    return ring;
  }

  /// @throws BackupException if the secret is wrong
  static RepositoryKeyRing unlock(BackupStorage storage, RepositorySecret secret)
      throws IOException {
    RepositoryKeyRing ring = new RepositoryKeyRing();
    List<String> damaged = ring.readAll(storage, secret);
    if (ring.keys.isEmpty()) {
      throw locked(storage, secret, damaged);
    }
    return ring;
  }

  private static BackupException locked(
      BackupStorage storage, RepositorySecret secret, List<String> damaged) {
    return damaged.isEmpty()
        ? BackupException.refused(
            "wrong key: " + secret + " does not unlock " + storage.location(),
            "Use the key of this repository. After `gamut backup key rotate`,"
                + " only the new key works.")
        : BackupException.refused(
            damaged.getFirst() + " in " + storage.location() + " is damaged, or of a later release",
            "Restore that file from a copy. The backups cannot be decrypted without it.");
  }

  /// Makes `next` the only secret of a repository, and adds a data key for all later writes.
  ///
  /// @param storage without encryption
  /// @throws BackupException if `current` does not unlock it, or a third secret may still do so
  public static void rotate(BackupStorage storage, RepositorySecret current, RepositorySecret next)
      throws IOException {
    if (files(storage).isEmpty()) {
      throw EncryptedStorage.notEncrypted(storage);
    }
    RepositoryKeyRing ring = new RepositoryKeyRing();
    List<String> damaged = ring.readAll(storage, current);
    boolean isLocked = ring.keys.isEmpty();
    // An interrupted rotation has left a file for the new secret.
    var _ = ring.readAll(storage, next);
    if (ring.keys.isEmpty()) {
      throw locked(storage, current, damaged);
    }
    if (isLocked) {
      // An earlier run may have stopped before its deletions were durable.
      storage.sync(RepositoryLayout.KEYS);
      throw unchanged(storage, current, next);
    }
    ring.addKey(ring.current().naming());
    String own = ring.write(storage, next);
    for (String file : ring.files) {
      storage.delete(file);
    }
    storage.sync(RepositoryLayout.KEYS);
    List<String> others = new ArrayList<>(files(storage));
    others.remove(own);
    if (!others.isEmpty()) {
      throw BackupException.refused(
          Text.format(
              "%s opens %s now, but another key may too: an interrupted or concurrent rotation has"
                  + " left %s",
              next, storage.location(), String.join(", ", others)),
          "Run the command again with that key as --key-file. If the key is lost, move the file out"
              + " of the location, and delete it once `gamut backup check --all` has passed.");
    }
  }

  /// A repeated rotation cannot be told from swapped secrets, after which an operator who is told
  /// of success would destroy the only one that works.
  private static BackupException unchanged(
      BackupStorage storage, RepositorySecret current, RepositorySecret next) throws IOException {
    String text =
        Text.format(
            "nothing was changed: %s opens %s, and %s does not", next, storage.location(), current);
    String remedy =
        Text.format(
            "Keep %s. Either an earlier run has finished the rotation, or --key-file and"
                + " --new-key-file are swapped.",
            next);
    List<String> files = files(storage);
    if (files.size() > 1) {
      text += "; an unfinished rotation has left several key files: " + String.join(", ", files);
      remedy += " To leave only one file, run the command with each working key as --key-file.";
    }
    return BackupException.refused(text, remedy);
  }

  DataKey current() {
    return keys.getLast();
  }

  List<DataKey> keys() {
    return keys;
  }

  private void addKey(Bytes naming) {
    long id = ByteBuffer.wrap(AesGcmCipher.random(Long.BYTES)).getLong();
    keys.add(new DataKey(id, Bytes.wrap(AesGcmCipher.random(AesGcmCipher.KEY_BYTES)), naming));
  }

  /// Adds the keys of all files that the secret unlocks, and returns the names of damaged files.
  private List<String> readAll(BackupStorage storage, RepositorySecret secret) throws IOException {
    List<String> damaged = new ArrayList<>();
    for (String file : files(storage)) {
      try {
        read(file, JsonMapper.shared().readTree(storage.read(file)), secret);
      } catch (NoSuchFileException _) {
        // A rotation has just deleted it.
      } catch (JacksonException | IllegalArgumentException _) {
        damaged.add(file);
      }
    }
    return damaged;
  }

  private void read(String file, JsonNode root, RepositorySecret secret) {
    int iterations = root.path("iterations").asInt(0);
    byte[] salt = Base64.getDecoder().decode(root.path("salt").asString(""));
    byte[] sealed = Base64.getDecoder().decode(root.path("keys").asString(""));
    Invariant.require(
        root.path("format").asInt(0) == FORMAT
            && iterations <= ITERATIONS_MAX
            && root.path("checksum").asString("").equals(checksum(iterations, salt, sealed)),
        "invalid key file");
    byte[] plain =
        AesGcmCipher.open(derive(secret, salt, iterations), RepositoryLayout.KEYS, sealed, 0);
    if (plain == null) {
      return;
    }
    files.add(file);
    for (ByteBuffer in = ByteBuffer.wrap(plain); in.remaining() >= ENTRY_BYTES; ) {
      DataKey key = new DataKey(in.getLong(), key(in), key(in));
      if (!keys.contains(key)) {
        keys.add(key);
      }
    }
  }

  private static Bytes key(ByteBuffer in) {
    byte[] key = new byte[AesGcmCipher.KEY_BYTES];
    in.get(key);
    return Bytes.wrap(key);
  }

  /// Returns the name of the new file.
  private String write(BackupStorage storage, RepositorySecret secret) throws IOException {
    secret.requireStrong();
    ByteBuffer plain = ByteBuffer.allocate(keys.size() * ENTRY_BYTES);
    keys.forEach(
        key ->
            plain
                .putLong(key.id())
                .put(key.encryption().toByteArray())
                .put(key.naming().toByteArray()));
    byte[] salt = AesGcmCipher.random(SALT_BYTES);
    byte[] sealed =
        AesGcmCipher.seal(
            new byte[0],
            derive(secret, salt, secret.iterations()),
            RepositoryLayout.KEYS,
            plain.array());
    Map<String, Object> fields =
        JsonFields.of(
            "format", FORMAT,
            "iterations", secret.iterations(),
            "salt", Base64.getEncoder().encodeToString(salt),
            "keys", Base64.getEncoder().encodeToString(sealed),
            "checksum", checksum(secret.iterations(), salt, sealed));
    String file = RepositoryLayout.key(UUID.randomUUID());
    byte[] encoded = Json.write(fields).getBytes(StandardCharsets.UTF_8);
    storage.write(file, encoded);
    storage.sync(RepositoryLayout.KEYS);
    if (!Arrays.equals(encoded, storage.read(file))) {
      storage.delete(file);
      throw new IOException(storage.location() + " did not store " + file + " correctly");
    }
    return file;
  }

  /// Tells a damaged file from a wrong secret.
  private static String checksum(int iterations, byte[] salt, byte[] sealed) {
    return BackupStorage.sha256(
        ByteBuffer.allocate(Integer.BYTES + salt.length + sealed.length)
            .putInt(iterations)
            .put(salt)
            .put(sealed)
            .array());
  }

  private static byte[] derive(RepositorySecret secret, byte[] salt, int iterations) {
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
          .generateSecret(
              new PBEKeySpec(
                  secret.characters(), salt, iterations, AesGcmCipher.KEY_BYTES * Byte.SIZE))
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("PBKDF2 is not available", e);
    }
  }
}
