package dev.gamut.admin;

import dev.gamut.model.Member;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Collectors;

/// What people should hear of nodes that take connections which are not encrypted.
public final class UnencryptedClusterWarning {
  private UnencryptedClusterWarning() {}

  /// Nothing while only this machine reaches them.
  public static List<String> warnings(List<Member> members) {
    List<Member> open = members.stream().filter(member -> !isLoopback(member.address())).toList();
    return open.isEmpty()
        ? List.of()
        : List.of(
            "open to all: anyone who can reach "
                + open.stream().map(each -> host(each.address())).collect(Collectors.joining(", "))
                + " has full access and can read the traffic. To enable TLS and authentication,"
                + " see docs/how-to/operate/security.md");
  }

  private static String host(String address) {
    return address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }

  /// Without a look-up, which could take long.
  ///
  /// @param address `host:port`
  static boolean isLoopback(String address) {
    String host = host(address);
    try {
      return InetAddress.ofLiteral(host.replaceAll("^\\[|\\]$", "")).isLoopbackAddress();
    } catch (IllegalArgumentException _) {
      return host.equals("localhost");
    }
  }
}
