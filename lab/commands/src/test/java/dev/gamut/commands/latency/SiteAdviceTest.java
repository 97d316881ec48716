package dev.gamut.commands.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.RequestOrigin.Counts;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SiteAdviceTest {
  private static final TableSpec TABLE = TableSpec.consensus("t");
  private static final String TO_EU = "gamut table alter t --home eu --data d";

  private static List<String> commands(TableSpec table, Map<String, Counts> sites) {
    SiteAdvice.Traffic traffic = new SiteAdvice.Traffic(table, new TreeMap<>(sites));
    return new SiteAdvice(List.of(traffic), List.of(), " --data d")
        .suggestions(traffic).stream().map(SiteAdvice.Suggestion::command).toList();
  }

  private static Counts writes(long count) {
    return new Counts(0, count);
  }

  @Test
  void theSiteOfMoreThanHalfOfTheRequestsIsSuggestedUnlessItIsTheHome() {
    Map<String, Counts> sites = Map.of("eu", writes(51), "us", writes(49));
    assertEquals(List.of(TO_EU), commands(TABLE, sites));
    assertEquals(List.of(TO_EU), commands(TableOptions.HOME.set(TABLE, "us"), sites));
    assertEquals(List.of(), commands(TableOptions.HOME.set(TABLE, "eu"), sites));
    assertEquals(List.of(), commands(TABLE, Map.of("eu", writes(50), "us", writes(50))));
  }

  @Test
  void fewRequestsAndThoseFromUnknownSitesSupportNoSuggestion() {
    assertEquals(List.of(), commands(TABLE, Map.of("eu", new Counts(5, 4))));
    assertEquals(List.of(), commands(TABLE, Map.of("eu", writes(40), "", writes(60))));
  }

  @Test
  void aLeaseIsSuggestedForManyLinearizableReads() {
    Map<String, Counts> sites = Map.of("eu", new Counts(25, 75));
    assertEquals(
        List.of(TO_EU, "gamut table alter t --reads lease --data d"), commands(TABLE, sites));
    assertEquals(List.of(TO_EU), commands(TableOptions.READS.set(TABLE, "lease"), sites));
    assertEquals(List.of(TO_EU), commands(TABLE, Map.of("eu", new Counts(24, 76))));
  }

  @Test
  void nodesThatDoNotCountAreNamed() {
    Member old = new Member(new NodeId(1), "h:1", "", "eu");
    Member down = new Member(new NodeId(2), "h:2", "", "us");
    NodeStatus status = new NodeStatus(old.id(), "serving", 1, 1, List.of(), Map.of());
    SiteAdvice advice =
        SiteAdvice.of(
            Catalog.first(new UUID(1, 2), List.of(old, down)),
            null,
            List.of(
                new Reply.MemberStatus(old, status, ""),
                new Reply.MemberStatus(down, null, "down")),
            "");
    String text = advice.text((_, plain) -> plain);
    assertTrue(text.contains("Requests to n1, n2 are missing"), text);
  }
}
