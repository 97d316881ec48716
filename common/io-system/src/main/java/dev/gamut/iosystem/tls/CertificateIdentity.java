package dev.gamut.iosystem.tls;

import dev.gamut.base.NodeId;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The identity in a certificate, from its subject alternative names of the type URI:
/// `gamut:node/1` for n1, `gamut:node` for every node, and `gamut:admin` for the administrator.
/// Host names say where a node is reached, not which one it is.
///
/// Some tools, such as Helm, cannot write URIs. The common name therefore counts too, but only if
/// the issuer is named `gamut:ca`: a general-purpose CA may not restrict common names.
///
/// @param nodes one, or several that share a certificate
/// @param isAnyNode whether the certificate is valid for every node id
public record CertificateIdentity(List<NodeId> nodes, boolean isAnyNode, boolean isAdministrator) {
  /// Nobody that the cluster knows by a certificate.
  public static final CertificateIdentity NOBODY = new CertificateIdentity(List.of(), false, false);

  private static final String ANY_NODE = "gamut:node";
  private static final String NODE = ANY_NODE + "/";
  private static final String ADMINISTRATOR = "gamut:admin";
  private static final String COMMON_NAME_ISSUER = "CN=gamut:ca";
  private static final int URI = 6;

  public CertificateIdentity {
    nodes = List.copyOf(nodes);
  }

  static CertificateIdentity of(X509Certificate certificate) {
    List<String> identities = new ArrayList<>(names(certificate, URI));
    if (certificate.getIssuerX500Principal().getName().equals(COMMON_NAME_ISSUER)) {
      identities.add(certificate.getSubjectX500Principal().getName().replaceFirst("^CN=", ""));
    }
    List<NodeId> nodes = new ArrayList<>();
    for (String name : identities) {
      if (name.startsWith(NODE) && name.substring(NODE.length()).matches("[1-9][0-9]{0,8}")) {
        nodes.add(new NodeId(Integer.parseInt(name.substring(NODE.length()))));
      }
    }
    return new CertificateIdentity(
        nodes, identities.contains(ANY_NODE), identities.contains(ADMINISTRATOR));
  }

  /// The subject alternative names of some types (RFC 5280 §4.2.1.6).
  static List<String> names(X509Certificate certificate, Integer... types) {
    List<String> names = new ArrayList<>();
    try {
      @Nullable Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      for (List<?> name : all == null ? List.<List<?>>of() : all) {
        if (List.of(types).contains(name.getFirst()) && name.getLast() instanceof String text) {
          names.add(text);
        }
      }
    } catch (CertificateParsingException unreadable) {
      return List.of();
    }
    return names;
  }

  public boolean isNode() {
    return isAnyNode || !nodes.isEmpty();
  }

  /// Returns whether a node may use the certificate.
  public boolean covers(NodeId node) {
    return isAnyNode || nodes.contains(node);
  }

  @Override
  public String toString() {
    if (isAnyNode) {
      return "any node";
    }
    if (isNode()) {
      return nodes.stream().map(NodeId::toString).collect(Collectors.joining(", "));
    }
    return isAdministrator ? "the administrator" : "no node";
  }
}
