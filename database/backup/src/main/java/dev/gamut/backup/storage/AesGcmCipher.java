package dev.gamut.backup.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// AES-256-GCM with random nonces. A sealed message is `nonce u8[12] · ciphertext · tag u8[16]`.
final class AesGcmCipher {
  static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  static final int OVERHEAD = NONCE_BYTES + TAG_BYTES;

  private static final SecureRandom RANDOM = new SecureRandom();

  /// The JIT compiles the cipher's intrinsics only after many calls, so large inputs are split.
  private static final int STEP_BYTES = 16 << 10;

  private AesGcmCipher() {}

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  /// @param header precedes the sealed message in the result
  /// @param name the associated data
  static byte[] seal(byte[] header, byte[] key, String name, byte[] plain) {
    byte[] nonce = random(NONCE_BYTES);
    byte[] sealed =
        ByteBuffer.allocate(header.length + plain.length + OVERHEAD).put(header).put(nonce).array();
    try {
      Cipher cipher = cipher(Cipher.ENCRYPT_MODE, key, nonce, name);
      int written = header.length + NONCE_BYTES;
      for (int at = 0; at < plain.length; at += STEP_BYTES) {
        written +=
            cipher.update(plain, at, Math.min(STEP_BYTES, plain.length - at), sealed, written);
      }
      int _ = cipher.doFinal(sealed, written);
      return sealed;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM is not available", e);
    }
  }

  /// Returns null if the key or the name is wrong, or the message was changed.
  static byte @Nullable [] open(byte[] key, String name, byte[] sealed, int offset) {
    if (sealed.length < offset + OVERHEAD) {
      return null;
    }
    int start = offset + NONCE_BYTES;
    try {
      return cipher(Cipher.DECRYPT_MODE, key, Arrays.copyOfRange(sealed, offset, start), name)
          .doFinal(sealed, start, sealed.length - start);
    } catch (AEADBadTagException _) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM is not available", e);
    }
  }

  private static Cipher cipher(int mode, byte[] key, byte[] nonce, String name)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }
}
