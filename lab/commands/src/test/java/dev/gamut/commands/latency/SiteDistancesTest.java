package dev.gamut.commands.latency;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.model.Member;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class SiteDistancesTest {
  private static final long MILLI = 1_000_000;

  private final List<String> notes = new ArrayList<>();

  /// Evaluates one node in each of the sites a, b, c and so on; -1 stands for no response.
  private @Nullable SiteDistances of(String site, long reportedMillis, long... millis) {
    List<Member> members = new ArrayList<>();
    List<List<Long>> pings = new ArrayList<>();
    for (int i = 0; i < millis.length; i++) {
      members.add(new Member(new NodeId(i + 1), "h:" + i, "", Character.toString('a' + i)));
      pings.add(millis[i] < 0 ? List.of() : List.of(3 * millis[i] * MILLI, millis[i] * MILLI));
    }
    return SiteDistances.of(site, members, pings, reportedMillis * MILLI, notes::add);
  }

  private static List<NodeId> nodes(Integer... numbers) {
    return List.of(numbers).stream().map(NodeId::new).toList();
  }

  @Test
  void theUnitIsTheRoundTripToTheSiteThatCompletesAMajority() {
    SiteDistances three = requireNonNull(of("", 0, 160, 1, 80));
    assertEquals("b", three.site());
    assertEquals("c", three.unitSite());
    assertEquals(80 * MILLI, three.unitNanos());
    assertEquals("d", requireNonNull(of("a", 0, 1, 20, 200, 90, 150)).unitSite());
  }

  @Test
  void theLimitIsTheDistanceOfTheLastReplicaThatMustRespond() {
    SiteDistances three = requireNonNull(of("", 0, 160, 1, 80));
    List<Double> limits = new ArrayList<>();
    for (int count = 0; count <= 3; count++) {
      limits.add(three.limit(nodes(1, 2, 3), count));
    }
    assertEquals(List.of(0.0, 0.0, 1.0, 2.0), limits);
    assertEquals(2.0, three.limit(nodes(1), 1));
  }

  @Test
  void aSiteThatIsDownIsReportedAndSkipped() {
    assertEquals("c", requireNonNull(of("a", 0, 1, -1, 160)).unitSite());
    assertEquals(List.of("n2 is not responding."), notes);
    assertEquals("c", requireNonNull(of("a", 0, -1, 80, 160)).unitSite());
    assertNull(of("a", 0, 1, -1, -1));
  }

  @Test
  void nearSitesHaveNoUnit() {
    assertNull(of("", 0, 1, 2, 2));
    assertTrue(notes.getFirst().contains("less than 5 ms"), notes.toString());
  }

  @Test
  void theDistanceOfAClientOutsideAllSitesIsNotTheUnit() {
    assertNull(of("", 0, 50, 51, 52));
    assertTrue(notes.getFirst().contains("inside site a"), notes.toString());
    SiteDistances reported = requireNonNull(of("", 120, 50, 51, 52));
    assertEquals(120 * MILLI, reported.unitNanos());
    assertEquals(1.0, reported.limit(nodes(1, 2, 3), 2));
  }
}
