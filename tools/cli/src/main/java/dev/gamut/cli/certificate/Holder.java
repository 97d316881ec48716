package dev.gamut.cli.certificate;

import dev.gamut.base.NodeId;
import dev.gamut.cli.CommandException;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Whom a certificate is for.
///
/// @param name of its folder: `n1` for a node, [#SHARED] or [#ADMIN]
/// @param hosts names and addresses at which a node is reached; none for the administrator
public record Holder(String name, List<String> hosts) {
  static final String ADMIN = "admin";

  /// The name of the certificate that all nodes share.
  static final String SHARED = "node";

  static final Holder ADMINISTRATOR = new Holder(ADMIN, List.of());

  /// At which a node is reached on its own host.
  private static final List<String> LOCAL = List.of("localhost", "127.0.0.1", "::1");

  private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";

  /// RFC 1123. Certificates cannot have names with underscores.
  private static final Pattern NAME =
      Pattern.compile("(?=.{1,253}$)" + LABEL + "([.]" + LABEL + ")*");

  /// The kinds of names in certificates, RFC 5280.
  private static final int DNS_NAME = 2;

  private static final int IP_ADDRESS = 7;

  public Holder {
    hosts = List.copyOf(hosts);
  }

  public static Holder node(NodeId id, String host) {
    return new Holder(id.toString(), List.of(host));
  }

  /// Nodes 1 and on, each on a host of its own.
  static List<Holder> nodes(List<String> hosts) {
    List<Holder> nodes = new ArrayList<>();
    Set<String> known = new HashSet<>();
    for (String typed : hosts) {
      String host = host(typed);
      if (!known.add(host)) {
        throw CommandException.usage(
            "--nodes lists the host " + host + " twice",
            "List the host of each node once. To run several nodes on this machine, use"
                + " `gamut local up --secure`.");
      }
      nodes.add(node(new NodeId(nodes.size() + 1), host));
    }
    return nodes;
  }

  /// Returns the holder of one certificate for all nodes. A host may be a wildcard name.
  static Holder shared(List<String> hosts) {
    return new Holder(
        SHARED,
        hosts.stream()
            .map(String::strip)
            .map(host -> host.startsWith("*.") ? "*." + host(host.substring(2)) : host(host))
            .toList());
  }

  /// Returns whether a directory name is that of a node's certificate or of the shared one.
  static boolean isOfNodes(String name) {
    return name.equals(SHARED) || name.matches("n[1-9][0-9]{0,4}");
  }

  /// As certificates have it: in small letters, and addresses in their usual form.
  static String host(String typed) {
    String host = typed.strip().toLowerCase(Locale.ROOT).replaceAll("^\\[|\\]$", "");
    InetAddress address = address(host);
    if (address != null && !address.isAnyLocalAddress()) {
      return address.getHostAddress();
    }
    boolean isNumber = host.matches("[0-9.]*");
    if (address != null || isNumber || !NAME.matcher(host).matches()) {
      throw CommandException.usage(
          host.isEmpty()
              ? "--nodes contains an empty host name"
              : "--nodes: '" + typed + "' is not a valid host",
          host.matches("[^:]+:[0-9]+")
              ? "Omit the port: a certificate is issued for a host."
              : "Specify a comma-separated list of IP addresses, or of host names"
                  + " (letters, digits, hyphens and dots) at which other hosts reach the"
                  + " nodes.");
    }
    return host;
  }

  /// Null for a name.
  private static @Nullable InetAddress address(String host) {
    boolean isAddress = host.matches("[0-9]+([.][0-9]+){3}|[0-9a-f:]*:[0-9a-f:.]*");
    try {
      return isAddress ? InetAddress.ofLiteral(host) : null;
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  /// The node of that name, as its certificate has it.
  static Holder of(String name, X509Certificate certificate) {
    List<String> hosts = new ArrayList<>();
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      for (List<?> each : names == null ? List.<List<?>>of() : names) {
        if (each.getFirst().equals(DNS_NAME) || each.getFirst().equals(IP_ADDRESS)) {
          hosts.add(String.valueOf(each.get(1)));
        }
      }
    } catch (CertificateParsingException _) {
      // Then it has none that anybody could read.
    }
    return new Holder(name, hosts);
  }

  /// Returns the hosts without the loopback names that are appended to every node certificate.
  List<String> specifiedHosts() {
    List<String> appended = LOCAL.stream().map(Holder::named).toList();
    return hosts.stream()
        .filter(host -> host.equals(hosts.getFirst()) || !appended.contains(named(host)))
        .toList();
  }

  /// Returns whether this holder's certificate is valid for a host, possibly through a wildcard.
  boolean covers(String host) {
    String wildcard = address(host) == null ? host.replaceFirst("^[^.]+", "*") : host;
    return hosts.contains(wildcard)
        || Stream.concat(hosts.stream(), LOCAL.stream())
            .map(Holder::named)
            .anyMatch(named(host)::equals);
  }

  /// What its certificate says, for `keytool`.
  Keytool.Statement statement(int days) {
    Set<String> names = new LinkedHashSet<>();
    if (name.equals(ADMIN)) {
      names.add("uri:gamut:admin");
    } else {
      hosts.forEach(host -> names.add(named(host)));
      LOCAL.forEach(host -> names.add(named(host)));
      names.add("uri:gamut:node" + (name.equals(SHARED) ? "" : "/" + name.substring(1)));
    }
    return new Keytool.Statement(
        name,
        days,
        List.of(
            "san=" + String.join(",", names),
            "ku:critical=digitalSignature",
            name.equals(ADMIN) ? "eku=clientAuth" : "eku=serverAuth,clientAuth"));
  }

  private static String named(String host) {
    InetAddress address = address(host);
    return address == null ? "dns:" + host : "ip:" + address.getHostAddress();
  }
}
