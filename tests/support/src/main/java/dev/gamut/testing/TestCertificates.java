package dev.gamut.testing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/// An authority that makes certificates for tests, as folders with `ca.crt`, `tls.crt` and
/// `tls.key`. It writes them itself (RFC 5280 §4.1), because each call of the JDK's keytool takes a
/// second.
public final class TestCertificates {
  private static final Duration LASTING = Duration.ofDays(3650);
  private static final Duration BEFORE = Duration.ofDays(3);

  private static final int INTEGER = 0x02;
  private static final int BITS = 0x03;
  private static final int OCTETS = 0x04;
  private static final int TEXT = 0x0c;
  private static final int TIME = 0x17;
  private static final int SEQUENCE = 0x30;
  private static final int SET = 0x31;
  private static final int CONTEXT = 0xa0;
  private static final int GENERAL_NAME = 0x80;

  private static final byte[] ECDSA_WITH_SHA256 = hex("06082a8648ce3d040302");
  private static final byte[] COMMON_NAME = hex("0603550403");
  private static final byte[] ALTERNATIVE_NAMES = hex("0603551d11");
  private static final byte[] EXTENDED_KEY_USAGE = hex("0603551d25");
  private static final byte[] SERVER_AUTH = hex("06082b06010505070301");
  private static final byte[] CLIENT_AUTH = hex("06082b06010505070302");
  private static final byte[] BASIC_CONSTRAINTS = hex("0603551d13");
  private static final byte[] TRUE = hex("0101ff");

  private static final AtomicInteger AUTHORITIES = new AtomicInteger();

  private final Path folder;
  private final String name;
  private final KeyPair authority = newKey();
  private final byte[] certificate;
  private int serial;

  /// @param folder where the others are made
  public TestCertificates(Path folder) throws IOException {
    this(folder, "authority " + AUTHORITIES.incrementAndGet());
  }

  /// @param name the common name of the authority
  public TestCertificates(Path folder, String name) throws IOException {
    this.name = name;
    this.folder = folder;
    byte[] isAuthority = der(SEQUENCE, BASIC_CONSTRAINTS, TRUE, der(OCTETS, der(SEQUENCE, TRUE)));
    certificate = sign(name, authority, LASTING, isAuthority);
  }

  /// What a node shows, for connections over loopback.
  public Path node(int number) throws IOException {
    return make("n" + number, "uri:gamut:node/" + number, "dns:localhost", "ip:127.0.0.1");
  }

  public Path administrator() throws IOException {
    return make("admin", "uri:gamut:admin");
  }

  /// Only the authority's certificate, for clients without one of their own.
  public Path none() throws IOException {
    Path made = Files.createDirectories(folder.resolve("none"));
    write(made.resolve("ca.crt"), "CERTIFICATE", certificate);
    return made;
  }

  /// Has a folder believe this authority beside those that it does.
  public void addTo(Path folder) throws IOException {
    Path file = folder.resolve("ca.crt");
    replace(file, Files.readString(file) + pem("CERTIFICATE", certificate));
  }

  /// @param names alternative ones: `uri:gamut:node/1`, `dns:db1`, `ip:127.0.0.1`; and what it may
  ///   be used for, if not for all: `usage:server`, `usage:client`
  public Path make(String name, String... names) throws IOException {
    return make(name, LASTING, names);
  }

  /// @param end from now; negative for a certificate that has ended
  public Path make(String name, Duration end, String... names) throws IOException {
    KeyPair key = newKey();
    ByteArrayOutputStream alternatives = new ByteArrayOutputStream();
    ByteArrayOutputStream usages = new ByteArrayOutputStream();
    for (String each : names) {
      switch (each) {
        case "usage:server" -> usages.writeBytes(SERVER_AUTH);
        case "usage:client" -> usages.writeBytes(CLIENT_AUTH);
        default -> alternatives.writeBytes(generalName(each));
      }
    }
    ByteArrayOutputStream extensions = new ByteArrayOutputStream();
    extensions.writeBytes(extension(ALTERNATIVE_NAMES, alternatives));
    if (usages.size() > 0) {
      extensions.writeBytes(extension(EXTENDED_KEY_USAGE, usages));
    }
    Path made = Files.createDirectories(folder.resolve(name));
    write(made.resolve("ca.crt"), "CERTIFICATE", certificate);
    write(made.resolve("tls.key"), "PRIVATE KEY", key.getPrivate().getEncoded());
    write(made.resolve("tls.crt"), "CERTIFICATE", sign(name, key, end, extensions.toByteArray()));
    return made;
  }

  private static byte[] extension(byte[] identifier, ByteArrayOutputStream content) {
    return der(SEQUENCE, identifier, der(OCTETS, der(SEQUENCE, content.toByteArray())));
  }

  private static byte[] generalName(String name) throws IOException {
    String value = name.substring(name.indexOf(':') + 1);
    byte[] text = value.getBytes(StandardCharsets.US_ASCII);
    return switch (name.substring(0, name.indexOf(':'))) {
      case "dns" -> der(GENERAL_NAME + 2, text);
      case "uri" -> der(GENERAL_NAME + 6, text);
      case "ip" -> der(GENERAL_NAME + 7, address(value));
      default -> throw new IllegalArgumentException("neither dns, uri nor ip: " + name);
    };
  }

  private byte[] sign(String subject, KeyPair key, Duration end, byte[] extensions) {
    Instant now = Instant.now();
    byte[] algorithm = der(SEQUENCE, ECDSA_WITH_SHA256);
    byte[] content =
        der(
            SEQUENCE,
            der(CONTEXT, der(INTEGER, new byte[] {2})),
            der(INTEGER, new byte[] {(byte) ++serial}),
            algorithm,
            name(name),
            der(SEQUENCE, time(now.minus(BEFORE)), time(now.plus(end))),
            name(subject),
            key.getPublic().getEncoded(),
            der(CONTEXT + 3, der(SEQUENCE, extensions)));
    try {
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initSign(authority.getPrivate());
      signature.update(content);
      return der(SEQUENCE, content, algorithm, der(BITS, new byte[1], signature.sign()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static KeyPair newKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] name(String text) {
    byte[] value = der(TEXT, text.getBytes(StandardCharsets.UTF_8));
    return der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, value)));
  }

  private static byte[] time(Instant at) {
    DateTimeFormatter format =
        DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    return der(TIME, format.format(at).getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] der(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    int length = content.size();
    if (length > 0xff) {
      out.writeBytes(new byte[] {(byte) 0x82, (byte) (length >> 8)});
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text);
  }

  private static String pem(String kind, byte[] encoded) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
    return "-----BEGIN " + kind + "-----\n" + lines + "\n-----END " + kind + "-----\n";
  }

  private static void write(Path file, String kind, byte[] encoded) throws IOException {
    replace(file, pem(kind, encoded));
  }

  /// As a whole, since nodes read the files again at any time.
  private static void replace(Path file, String text) throws IOException {
    Path written = file.resolveSibling(file.getFileName() + ".new");
    Files.writeString(written, text);
    Files.move(written, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  private static byte[] address(String literal) {
    try {
      return InetAddress.getByName(literal).getAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(literal, e);
    }
  }
}
