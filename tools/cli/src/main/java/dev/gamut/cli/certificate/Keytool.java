package dev.gamut.cli.certificate;

import dev.gamut.cli.CommandException;
import dev.gamut.iosystem.tls.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/// Makes keys and certificates with the `keytool` of the JDK, because the Java API can only read
/// them. They lie in a key store that nobody else can read, and that goes with this object.
final class Keytool implements AutoCloseable {
  private static final String PASSWORD = "GAMUT_STORE_PASSWORD";

  /// The store's password is random and lives for seconds: to derive keys slowly protects nothing,
  /// and takes half of the time.
  private static final List<String> FAST =
      List.of(
          "-J-XX:TieredStopAtLevel=1",
          "-J-XX:+UseSerialGC",
          "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
          "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
          "-J-Dkeystore.pkcs12.macIterationCount=1");

  /// A key with its certificate.
  record Identity(PrivateKey key, X509Certificate certificate) {
    /// With the curve P-256 goes SHA-256: some peers take nothing else.
    private String algorithm() {
      return "SHA256with" + (key.getAlgorithm().equals("EC") ? "ECDSA" : key.getAlgorithm());
    }

    /// Whether the two belong together.
    boolean isWhole() {
      try {
        Signature signature = Signature.getInstance(algorithm());
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        return signature.verify(signed);
      } catch (GeneralSecurityException _) {
        return false;
      }
    }
  }

  /// What a certificate says.
  ///
  /// @param days for which it is good. It begins a day early, for hosts whose clocks are behind
  /// @param extensions as `keytool` names them
  record Statement(String subject, int days, List<String> extensions) {}

  private final Path folder;
  private final Path store;
  private final String password = new BigInteger(160, new SecureRandom()).toString(36);

  Keytool() throws IOException {
    folder = Files.createTempDirectory("gamut-certificates");
    store = folder.resolve("store.p12");
  }

  /// Makes a key and a certificate for it that it signs itself.
  Identity create(String alias, Statement statement) throws IOException, InterruptedException {
    return generate(alias, statement, List.of("-sigalg", "SHA256withECDSA"));
  }

  /// Makes a key, and a certificate for it that another signs.
  Identity create(String alias, Statement statement, Identity signer)
      throws IOException, InterruptedException {
    put("signer", signer);
    return generate(alias, statement, List.of("-signer", "signer", "-sigalg", signer.algorithm()));
  }

  private Identity generate(String alias, Statement statement, List<String> more)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("-genkeypair", "-alias", alias));
    arguments.addAll(List.of("-dname", "CN=" + statement.subject()));
    arguments.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1"));
    arguments.addAll(more);
    arguments.addAll(content(statement));
    var _ = run(arguments, "");
    return get(alias);
  }

  /// Another certificate for the same key and subject, signed by another.
  X509Certificate sign(Identity identity, Statement statement, Identity signer)
      throws IOException, InterruptedException {
    put("subject", identity);
    put("signer", signer);
    String request = run(List.of("-certreq", "-alias", "subject"), "");
    List<String> arguments = new ArrayList<>(List.of("-gencert", "-rfc", "-alias", "signer"));
    arguments.addAll(List.of("-sigalg", signer.algorithm()));
    arguments.addAll(content(statement));
    Path file = folder.resolve("signed");
    Files.writeString(file, run(arguments, request));
    return Pem.certificates(file).getFirst();
  }

  private static List<String> content(Statement statement) {
    List<String> arguments = new ArrayList<>();
    arguments.addAll(List.of("-startdate", "-1d"));
    arguments.addAll(List.of("-validity", Integer.toString(statement.days() + 1)));
    statement.extensions().forEach(extension -> arguments.addAll(List.of("-ext", extension)));
    return arguments;
  }

  private void put(String alias, Identity identity) throws IOException {
    try {
      KeyStore content = KeyStore.getInstance("PKCS12");
      if (Files.exists(store)) {
        load(content);
      } else {
        content.load(null, null);
      }
      Certificate[] chain = {identity.certificate()};
      content.setKeyEntry(alias, identity.key(), password.toCharArray(), chain);
      try (OutputStream out = Files.newOutputStream(store)) {
        content.store(out, password.toCharArray());
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot write a key store: " + e.getMessage(), e);
    }
  }

  private Identity get(String alias) throws IOException {
    try {
      KeyStore content = KeyStore.getInstance("PKCS12");
      load(content);
      return new Identity(
          (PrivateKey) content.getKey(alias, password.toCharArray()),
          (X509Certificate) content.getCertificate(alias));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read a key store: " + e.getMessage(), e);
    }
  }

  private void load(KeyStore content) throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(store)) {
      content.load(in, password.toCharArray());
    }
  }

  /// What it prints.
  private String run(List<String> arguments, String input)
      throws IOException, InterruptedException {
    Path program = Path.of(System.getProperty("java.home"), "bin", "keytool");
    if (!Files.isExecutable(program)) {
      throw CommandException.unavailable(
          "cannot find " + program + ", which is needed to create certificates",
          "Run this command with a full JDK: set GAMUT_JDK to its directory.");
    }
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(FAST);
    command.addAll(arguments);
    command.addAll(List.of("-storetype", "PKCS12", "-keystore", store.toString()));
    command.addAll(List.of("-storepass:env", PASSWORD));
    Path errors = folder.resolve("errors");
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
    builder.environment().put(PASSWORD, password);
    Process process = builder.start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.US_ASCII));
    }
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    if (process.waitFor() != 0) {
      // It says what is wrong on either.
      throw new IOException(
          ("keytool failed: " + output + Files.readString(errors, StandardCharsets.ISO_8859_1))
              .strip());
    }
    return output;
  }

  @Override
  public void close() throws IOException {
    for (String name : List.of("store.p12", "signed", "errors")) {
      Files.deleteIfExists(folder.resolve(name));
    }
    Files.deleteIfExists(folder);
  }
}
