package dev.gamut.backup.storage;

import dev.gamut.backup.BackupException;
import dev.gamut.base.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Encrypts every file of a repository except its key files, with the file's name as associated
/// data. A file is `format u8 = 1 · data key id i64 · nonce · ciphertext · tag`.
///
/// A file that fails authentication reads as empty, so its reader reports a checksum mismatch.
public final class EncryptedStorage implements BackupStorage {
  private static final byte FORMAT = 1;
  private static final int HEADER_BYTES = 1 + Long.BYTES;
  private static final String HMAC = "HmacSHA256";

  private final BackupStorage plain;
  private final RepositorySecret secret;
  private volatile RepositoryKeyRing ring;

  /// The key files that existed when the ring was read.
  private List<String> keyFiles;

  private EncryptedStorage(
      BackupStorage plain, RepositorySecret secret, RepositoryKeyRing ring, List<String> keyFiles) {
    this.plain = plain;
    this.secret = secret;
    this.ring = ring;
    this.keyFiles = keyFiles;
  }

  /// Unlocks an encrypted repository, or makes an empty one encrypted if a secret is given.
  ///
  /// @param secret null for a repository without encryption
  /// @throws BackupException if the secret is missing, wrong or superfluous
  public static BackupStorage open(
      BackupStorage plain, Access access, @Nullable RepositorySecret secret) throws IOException {
    List<String> keyFiles = RepositoryKeyRing.files(plain);
    if (secret == null) {
      if (!keyFiles.isEmpty()) {
        throw BackupException.refused(
            plain.location() + " is encrypted, and no key is specified",
            "Add --key-file FILE, or set GAMUT_BACKUP_KEY_FILE or GAMUT_BACKUP_PASSPHRASE.");
      }
      return plain;
    }
    if (!keyFiles.isEmpty()) {
      return new EncryptedStorage(plain, secret, RepositoryKeyRing.unlock(plain, secret), keyFiles);
    }
    if (!plain.list(RepositoryLayout.MANIFESTS).isEmpty()
        || !plain.list(RepositoryLayout.CHUNKS).isEmpty()) {
      throw notEncrypted(plain);
    }
    if (!access.creates()) {
      throw BackupStorage.noBackups(plain.location());
    }
    return new EncryptedStorage(plain, secret, RepositoryKeyRing.create(plain, secret), List.of());
  }

  static BackupException notEncrypted(BackupStorage storage) {
    return BackupException.refused(
        storage.location()
            + " is not encrypted, or has lost its directory "
            + RepositoryLayout.KEYS,
        "If it was encrypted, restore that directory from a copy. Otherwise omit the key:"
            + " encrypted backups need a new, empty location.");
  }

  @Override
  public String location() {
    return plain.location();
  }

  @Override
  public byte[] read(String name) throws IOException {
    byte[] sealed = plain.read(name);
    byte[] opened = null;
    if (sealed.length >= HEADER_BYTES && sealed[0] == FORMAT) {
      RepositoryKeyRing.DataKey key = find(ByteBuffer.wrap(sealed).getLong(1));
      opened =
          key == null
              ? null
              : AesGcmCipher.open(key.encryption().toByteArray(), name, sealed, HEADER_BYTES);
    }
    return opened == null ? new byte[0] : opened;
  }

  /// An unknown key may have been added since the ring was read.
  private synchronized RepositoryKeyRing.@Nullable DataKey find(long id) throws IOException {
    if (ring.keys().stream().noneMatch(key -> key.id() == id)) {
      List<String> now = RepositoryKeyRing.files(plain);
      if (!now.equals(keyFiles)) {
        ring = RepositoryKeyRing.unlock(plain, secret);
        keyFiles = now;
      }
    }
    return ring.keys().stream().filter(key -> key.id() == id).findFirst().orElse(null);
  }

  @Override
  public void write(String name, byte[] bytes) throws IOException {
    RepositoryKeyRing.DataKey key = ring.current();
    byte[] header = ByteBuffer.allocate(HEADER_BYTES).put(FORMAT).putLong(key.id()).array();
    plain.write(name, AesGcmCipher.seal(header, key.encryption().toByteArray(), name, bytes));
  }

  @Override
  public void scan(String directory, String from, String to, Visitor visitor) throws IOException {
    plain.scan(
        directory,
        from,
        to,
        file -> {
          long bytes = Math.max(0, file.bytes() - HEADER_BYTES - AesGcmCipher.OVERHEAD);
          visitor.visit(new Stored(file.name(), bytes, file.millis()));
        });
  }

  /// Returns an HMAC, so that the name of a chunk does not confirm a guess of its contents.
  @Override
  public String digest(byte[] bytes) {
    return hmac(ring.current().naming(), bytes);
  }

  /// There are several naming keys if two commands created the repository at the same time.
  @Override
  public boolean hasDigest(byte[] bytes, String digest) {
    return ring.keys().stream()
        .map(RepositoryKeyRing.DataKey::naming)
        .distinct()
        .anyMatch(key -> hmac(key, bytes).equals(digest));
  }

  private static String hmac(Bytes key, byte[] bytes) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key.toByteArray(), HMAC));
      return HexFormat.of().formatHex(mac.doFinal(bytes));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HMAC-SHA-256 is not available", e);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    plain.delete(name);
  }

  @Override
  public void sync(String directory) throws IOException {
    plain.sync(directory);
  }

  @Override
  public void close() throws IOException {
    plain.close();
  }
}
