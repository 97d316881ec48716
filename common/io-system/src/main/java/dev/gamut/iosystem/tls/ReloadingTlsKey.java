package dev.gamut.iosystem.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// Shows the certificate that a folder has at the time, whatever kind is asked for: there is one.
/// From any thread.
final class ReloadingTlsKey extends X509ExtendedKeyManager {
  private final TlsCredentialsDirectory folder;

  /// The one that was chosen last and the one before, which a handshake may still be about.
  private volatile Chosen chosen = new Chosen(0, null, null);

  private record Chosen(int number, @Nullable TlsMaterial material, @Nullable Chosen before) {
    String alias() {
      return Integer.toString(number);
    }
  }

  ReloadingTlsKey(TlsCredentialsDirectory folder) {
    this.folder = folder;
  }

  private @Nullable String choose() {
    TlsMaterial material = folder.current();
    if (material.chain().isEmpty()) {
      return null;
    }
    synchronized (this) {
      if (!material.equals(chosen.material())) {
        Chosen before = new Chosen(chosen.number(), chosen.material(), null);
        chosen = new Chosen(chosen.number() + 1, material, before);
      }
      return chosen.alias();
    }
  }

  private @Nullable TlsMaterial material(String alias) {
    Chosen now = chosen;
    Chosen before = now.before();
    if (now.alias().equals(alias)) {
      return now.material();
    }
    return before != null && before.alias().equals(alias) ? before.material() : null;
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return choose();
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    return choose();
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    TlsMaterial material = material(alias);
    return material == null ? null : material.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    TlsMaterial material = material(alias);
    return material == null ? null : material.key();
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
    return null;
  }

  @Override
  public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return choose();
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
    return null;
  }

  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return choose();
  }
}
