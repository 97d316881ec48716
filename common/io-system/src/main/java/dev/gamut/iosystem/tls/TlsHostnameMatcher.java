package dev.gamut.iosystem.tls;

import io.netty.util.NetUtil;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Matches a host against a certificate as clients do (RFC 2818 §3.1). The JDK offers this check
/// only during a handshake.
final class TlsHostnameMatcher {
  private static final int DNS = 2;
  private static final int IP = 7;
  private static final Pattern COMMON_NAME = Pattern.compile("(?:^|[,+])CN=([^,+]*)");

  private TlsHostnameMatcher() {}

  static boolean covers(X509Certificate certificate, String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return CertificateIdentity.names(certificate, IP).stream()
          .map(NetUtil::createByteArrayFromIpAddressString)
          .anyMatch(each -> Arrays.equals(each, address));
    }
    List<String> names = CertificateIdentity.names(certificate, DNS);
    if (names.isEmpty()) {
      Matcher commonName = COMMON_NAME.matcher(certificate.getSubjectX500Principal().getName());
      return commonName.find() && matches(commonName.group(1), host);
    }
    return names.stream().anyMatch(name -> matches(name, host));
  }

  /// A wildcard does not match across labels.
  private static boolean matches(String name, String host) {
    String pattern =
        Arrays.stream(name.split("\\*", -1))
            .map(Pattern::quote)
            .collect(Collectors.joining("[^.]*"));
    return Pattern.compile(pattern + "\\.?", Pattern.CASE_INSENSITIVE).matcher(host).matches();
  }
}
