package dev.gamut.cli.local;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.certificate.CertificateFolder;
import dev.gamut.cli.certificate.CertificateFolder.Held;
import dev.gamut.iosystem.tls.CredentialsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// What people should hear of a cluster's security before it hurts.
final class SecurityWarnings {
  /// Time to renew certificates, which nobody does on the same day.
  private static final long DAYS_MIN = 30;

  private SecurityWarnings() {}

  /// Of the certificates of a local cluster.
  static List<String> ofCertificates(Path cluster, String dataOption) throws IOException {
    Path folder = cluster.resolve(CertificateFolder.NAME);
    if (!Files.exists(folder)) {
      return List.of();
    }
    List<String> warnings = new ArrayList<>();
    List<Held> held;
    try {
      held = new CertificateFolder(folder).list();
    } catch (CommandException missing) {
      return List.of(missing.text());
    } catch (CredentialsException damaged) {
      return List.of(String.valueOf(damaged.getMessage()));
    }
    for (Held each : held) {
      if (each.days() <= DAYS_MIN) {
        warnings.add(
            Text.format(
                "the certificate of %s %s: gamut cert renew%s%s",
                each.isAuthority() ? "the CA" : each.name(),
                each.days() < 1 ? "has expired" : "expires in " + each.days() + " days",
                each.isAuthority() ? " --rotate-ca" : "",
                dataOption));
      }
    }
    return warnings;
  }
}
