package dev.gamut.io;

/// How a client or a node shows who it is, and by what it knows those that it speaks to: a folder
/// of PEM files, named as Kubernetes names them in its secrets. They are read again when they
/// change, for the connections that are made from then on.
///
///     ca.crt    the authorities whose certificates are believed
///     tls.crt   the own certificate, and those up to its authority; nodes and administrators only
///     tls.key   its private key: PKCS #8, PKCS #1 or SEC 1
///     token     of a user
///
/// @param token of a user; empty for that of the folder, if it has one
public record Credentials(String folder, String token) {
  public static final String AUTHORITIES = "ca.crt";
  public static final String CERTIFICATE = "tls.crt";
  public static final String KEY = "tls.key";
  public static final String TOKEN = "token";

  /// Those of a folder.
  public static Credentials in(String folder) {
    return new Credentials(folder, "");
  }

  /// The same with a user's token, which is then not looked for in the folder.
  public Credentials withToken(String token) {
    return new Credentials(folder, token);
  }

  /// Without the token.
  @Override
  public String toString() {
    return "credentials in " + folder;
  }
}
