package dev.gamut.iosystem.tls;

import java.io.ByteArrayOutputStream;
import java.security.PublicKey;
import java.util.Arrays;

/// Converts private keys to PKCS #8 (RFC 5208), the only format that the JDK reads.
final class Pkcs8 {
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION = {0x02, 0x01, 0x00};
  private static final int LONG_FORM = 0x80;

  private Pkcs8() {}

  /// Wraps a PKCS #1 or SEC 1 key in a `PrivateKeyInfo`. Its algorithm identifier, which includes
  /// the curve, is the first element of the encoded public key.
  static byte[] wrap(byte[] key, PublicKey owner) {
    byte[] info = owner.getEncoded();
    int algorithm = contentStart(info, 0);
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    content.writeBytes(VERSION);
    content.writeBytes(Arrays.copyOfRange(info, algorithm, end(info, algorithm)));
    content.writeBytes(element(OCTET_STRING, key));
    return element(SEQUENCE, content.toByteArray());
  }

  private static int contentStart(byte[] der, int element) {
    int first = der[element + 1] & 0xff;
    return element + 2 + (first < LONG_FORM ? 0 : first - LONG_FORM);
  }

  private static int end(byte[] der, int element) {
    int start = contentStart(der, element);
    int length = start == element + 2 ? der[element + 1] : 0;
    for (int at = element + 2; at < start; at++) {
      length = length << 8 | (der[at] & 0xff);
    }
    return start + length;
  }

  private static byte[] element(int tag, byte[] content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.length < LONG_FORM) {
      out.write(content.length);
    } else {
      int size = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / Byte.SIZE;
      out.write(LONG_FORM + size);
      for (int i = size - 1; i >= 0; i--) {
        out.write(content.length >> (Byte.SIZE * i));
      }
    }
    out.writeBytes(content);
    return out.toByteArray();
  }
}
