package dev.gamut.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class MemberAnnouncementTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Member SELF = new Member(new NodeId(1), "a:1", "a:2", "eu");
  private static final Member OTHER = new Member(new NodeId(2), "b:1", "b:2", "us");

  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          new PartitionId(1),
          new TableId(1),
          1,
          1,
          Bytes.EMPTY,
          null,
          List.of(SELF.id(), OTHER.id()),
          new PartitionDescriptor.Peers(List.of(), List.of(1L, 2L)));

  private final StepLoop loop = new StepLoop();
  private final List<CatalogChange> proposed = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final NodeSettings settings =
      NodeSettings.defaults(SELF.id(), new UUID(1, 2), List.of(SELF, OTHER));
  private final MemberAnnouncement announcement =
      new MemberAnnouncement(settings, loop, loop, proposed::add, events::add);

  @Test
  void aNodeThatFindsAnotherAddressOfItsOwnInTheCatalogCorrectsIt() throws IOException {
    LoneNode lone = LoneNode.started();
    Member moved = new Member(LoneNode.SELF, "elsewhere:1", "", "eu");
    assertInstanceOf(Result.Changed.class, lone.change(new CatalogChange.AnnounceMember(moved)));
    Member configured = new Member(LoneNode.SELF, "n1:1", "");
    lone.loop.runUntil(
        () -> lone.node.catalog().members().equals(List.of(configured)), 10 * SECOND);
  }

  @Test
  void theFirstCatalogHasNoSitesBecauseFilesMayDiffer() {
    assertEquals(
        List.of("", ""), settings.firstCatalog().members().stream().map(Member::site).toList());
  }

  @Test
  void aNodeStaysInItsSiteWhileTablesHaveReplicasThere() {
    Member before = new Member(SELF.id(), "old:1", "", "asia");
    TableSpec spec = TableSpec.multiLeader("t").withPartitions(1).withReplicas(1);
    Catalog catalog = settings.firstCatalog().withMembers(1, List.of(before, OTHER));
    Catalog withTable =
        catalog.with(2, new Table(new TableId(1), spec, List.of(PARTITION)), catalog.counters());
    assertEquals(SELF, catalog.admitted(SELF));
    Member moved = new Member(SELF.id(), "a:1", "a:2", "asia");
    assertEquals(moved, withTable.admitted(SELF));
    loop.post(() -> announcement.follow(withTable.withMembers(3, List.of(moved, OTHER))));
    loop.pass(SECOND);
    assertEquals(List.of(), proposed);
    assertEquals(1, events.size());
    assertTrue(events.getFirst().startsWith("site-kept site=asia configured=eu"));
  }

  @Test
  void aNodeProposesItselfUntilTheCatalogHasItLessAndLessOften() {
    Catalog first = settings.firstCatalog();
    loop.post(() -> announcement.follow(first));
    loop.pass(SECOND);
    int soon = proposed.size();
    loop.pass(60 * SECOND);
    int later = proposed.size() - soon;
    assertEquals(new CatalogChange.AnnounceMember(SELF), proposed.getFirst());
    assertEquals("9 18", soon + " " + later);
    Catalog changed = first.withMembers(1, List.of(SELF, first.members().getLast()));
    loop.post(() -> announcement.follow(changed));
    loop.pass(60 * SECOND);
    assertEquals(soon + later, proposed.size());
  }
}
