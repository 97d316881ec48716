package dev.gamut.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.model.Member;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnencryptedClusterWarningTest {
  private static List<String> of(String... hosts) {
    List<Member> members = new ArrayList<>();
    for (String host : hosts) {
      members.add(new Member(new NodeId(members.size() + 1), host + ":7400", host + ":7401"));
    }
    return UnencryptedClusterWarning.warnings(members);
  }

  @Test
  void plainNodesThatOtherHostsReachAreOpenToAll() {
    List<String> warnings = of("localhost", "db2.internal", "[fd00::3]");
    assertEquals(1, warnings.size());
    String start = "open to all: anyone who can reach db2.internal, [fd00::3] has full access";
    assertTrue(warnings.getFirst().startsWith(start), warnings.getFirst());
  }

  @Test
  void thoseOnLoopbackAreNot() {
    assertEquals(List.of(), of("127.0.0.1", "localhost", "::1", "[::1]", "127.0.0.2"));
  }
}
