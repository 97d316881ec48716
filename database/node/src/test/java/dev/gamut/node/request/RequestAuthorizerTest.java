package dev.gamut.node.request;

import static dev.gamut.node.request.AccessSamples.CARTS;
import static dev.gamut.node.request.AccessSamples.KEY;
import static dev.gamut.node.request.AccessSamples.NODE;
import static dev.gamut.node.request.AccessSamples.PARTITION;
import static dev.gamut.node.request.AccessSamples.PARTITION_OF_CARTS;
import static dev.gamut.node.request.AccessSamples.UNKNOWN_PARTITION;
import static dev.gamut.node.request.AccessSamples.carts;
import static dev.gamut.node.request.AccessSamples.commit;
import static dev.gamut.node.request.AccessSamples.member;
import static dev.gamut.node.request.AccessSamples.samples;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Caller;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.node.Requests;
import dev.gamut.node.request.AccessSamples.Need;
import dev.gamut.node.request.AccessSamples.Sample;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.KeyLoad;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequest;
import dev.gamut.wire.SlowRequestTable;
import dev.gamut.wire.SnapshotStep;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Every operation as every kind of caller. What each needs is written down here a second time.
final class RequestAuthorizerTest {
  /// Each kind of user with the needs that it meets.
  private static final Map<String, Set<Need>> USERS = new LinkedHashMap<>();

  private static final Map<String, Map<String, Right>> RIGHTS = new LinkedHashMap<>();

  private static void user(String name, Map<String, Right> rights, Need... needs) {
    USERS.put(name, needs.length == 0 ? Set.of(Need.USER) : EnumSet.of(Need.USER, needs));
    RIGHTS.put(name, rights);
  }

  static {
    user("without-rights", Map.of());
    user("elsewhere", Map.of("other", Right.ADMINISTER));
    user("reader", Map.of("carts", Right.READ), Need.READ);
    user("writer", Map.of("carts", Right.WRITE), Need.READ, Need.WRITE);
    user("owner", Map.of("carts", Right.ADMINISTER), Need.READ, Need.WRITE, Need.ADMINISTER);
    user("locker", Map.of(LocksTable.NAME, Right.WRITE), Need.READ_LOCKS, Need.WRITE_LOCKS);
    user("auditor", Map.of("*", Right.READ), Need.READ, Need.READ_LOCKS);
    user(
        "program",
        Map.of("*", Right.WRITE),
        Need.READ,
        Need.WRITE,
        Need.READ_LOCKS,
        Need.WRITE_LOCKS);
    user(
        "boss",
        Map.of("*", Right.ADMINISTER),
        Need.READ,
        Need.WRITE,
        Need.ADMINISTER,
        Need.READ_LOCKS,
        Need.WRITE_LOCKS,
        Need.BACKUP,
        Need.CLUSTER);
    user("backup", Map.of(User.BACKUP_ROLE, Right.READ), Need.READ, Need.READ_LOCKS, Need.BACKUP);
  }

  private static RequestAuthorizer access(boolean isOpen) {
    Catalog catalog = Catalog.first(new UUID(0, 1), List.of(member()));
    catalog =
        catalog.with(
            1, new Table(CARTS, carts(), List.of(PARTITION_OF_CARTS)), Catalog.Counters.FIRST);
    for (Map.Entry<String, Map<String, Right>> user : RIGHTS.entrySet()) {
      String name = user.getKey();
      catalog = catalog.with(1, new User(name, User.digest(name), user.getValue()));
    }
    List<@Nullable TableId> ofPartitions = new ArrayList<>();
    ofPartitions.add(null);
    ofPartitions.add(CARTS);
    return new RequestAuthorizer(isOpen, catalog, ofPartitions);
  }

  private static Request request(Operation operation, String principal, PartitionId partition) {
    Envelope own = Envelope.own(Priority.INTERACTIVE, 1, partition, 1, OperationId.NONE, false);
    return new Request(
        new Envelope(
            0,
            principal,
            own.priority(),
            own.remainingNanos(),
            own.operation(),
            0,
            own.level(),
            own.session(),
            partition,
            1,
            false,
            0,
            own.attempts(),
            false),
        operation);
  }

  private static Result.@Nullable Refused check(
      RequestAuthorizer access, Caller caller, Operation asked) {
    return access.check(caller, request(asked, "", PARTITION));
  }

  @Test
  void theLeaderChecksTheUserOfAForwardedReadAgain() {
    RequestAuthorizer access = access(false);
    Request read = Requests.to(PARTITION).asks(new Operation.Get(Bytes.EMPTY), Level.session());
    Request permitted = access.withPrincipal(new Caller.User(User.digest("reader")), read);
    Request revoked = access.withPrincipal(new Caller.User(User.digest("without-rights")), read);
    assertNull(access.check(Caller.NODE, permitted));
    assertEquals(
        Result.Reason.FORBIDDEN,
        Objects.requireNonNull(access.check(Caller.NODE, revoked)).reason());
  }

  @Test
  void everyKindOfOperationIsAmongTheSamples() {
    Set<OperationKind> sampled = EnumSet.noneOf(OperationKind.class);
    samples().forEach(sample -> sampled.add(sample.operation().kind()));
    assertEquals(EnumSet.allOf(OperationKind.class), sampled);
  }

  @Test
  void whoeverHasTheRightMayAndNobodyElse() {
    for (boolean isOpen : new boolean[] {false, true}) {
      RequestAuthorizer access = access(isOpen);
      for (Map.Entry<String, Set<Need>> user : USERS.entrySet()) {
        Bytes digest = User.digest(user.getKey());
        for (Sample sample : samples()) {
          boolean may = user.getValue().contains(sample.need());
          String what = user.getKey() + ": " + sample.operation();
          // With a token, and through the gateway of a node.
          Result.Refused own = check(access, new Caller.User(digest), sample.operation());
          Request named = request(sample.operation(), user.getKey(), PARTITION);
          Result.Refused asked = access.check(Caller.NODE, named);
          assertEquals(may, own == null, what);
          assertEquals(may, asked == null, what);
          assertTrue(own == null || own.reason() == Result.Reason.FORBIDDEN, what);
        }
      }
    }
  }

  /// An executor would apply the staged values, whatever the table's size limit.
  @Test
  void onlyWhoMayAlterATableMayWriteAStagedRedisCommit() {
    Condition always = new Condition.Always();
    Caller writer = new Caller.User(User.digest("writer"));
    for (PartitionBy order : PartitionBy.values()) {
      for (String name : List.of("pending", "staged/0000000000000000", "data/1")) {
        Bytes key = Key.of("@redis", name).encodedKey(order);
        Operation.Put put = new Operation.Put(key, always, Value.text("x"), 0);
        var steps = List.of(new TransactionRequest.Step(0, CARTS, key, always, put));
        for (Operation each :
            List.of(put, new Operation.OfTransaction(new TransactionRequest.Commit(steps)))) {
          assertEquals(name.equals("data/1"), check(access(false), writer, each) == null, name);
          assertNull(check(access(false), new Caller.User(User.digest("owner")), each));
        }
      }
    }
  }

  @Test
  void aReaderMayHoldAnyCoordinatorButOnlyForItsOwnTables() {
    Caller reader = new Caller.User(User.digest("reader"));
    List<PartitionId> own = List.of(PARTITION);
    Operation hold = new Operation.SnapshotOperation(1, SnapshotStep.HOLD, own);
    assertNull(access(false).check(reader, request(hold, "", UNKNOWN_PARTITION)));
    for (Operation other :
        List.of(
            new Operation.SnapshotOperation(1, SnapshotStep.OPEN, own),
            new Operation.SnapshotOperation(1, SnapshotStep.OPEN_FOR_BACKUP, own),
            new Operation.SnapshotOperation(1, SnapshotStep.HOLD, List.of()),
            new Operation.SnapshotOperation(
                1, SnapshotStep.HOLD, List.of(PARTITION, UNKNOWN_PARTITION)))) {
      assertNotNull(access(false).check(reader, request(other, "", UNKNOWN_PARTITION)));
    }
  }

  @Test
  void nodesAndAdministratorsMayDoEverything() {
    for (Sample sample : samples()) {
      assertNull(check(access(false), Caller.NODE, sample.operation()));
      assertNull(check(access(false), Caller.ADMINISTRATOR, sample.operation()));
    }
  }

  @Test
  void whoProvesNothingMayDoAllOrNothing() {
    for (Sample sample : samples()) {
      assertNull(check(access(true), Caller.ANYBODY, sample.operation()));
      assertNotNull(check(access(false), Caller.ANYBODY, sample.operation()));
      assertNotNull(check(access(true), new Caller.User(User.digest("gone")), sample.operation()));
    }
  }

  @Test
  void onlyNodesSpeakForOthers() {
    Request named = request(new Operation.Get(KEY), "boss", PARTITION);
    RequestAuthorizer access = access(false);
    assertNull(access.check(Caller.NODE, named));
    assertNotNull(access.check(Caller.ANYBODY, named));
    assertNotNull(access.check(Caller.ADMINISTRATOR, named));
    assertNotNull(access.check(new Caller.User(User.digest("reader")), named));
  }

  @Test
  void whomAGatewayDoesNotKnowMayOnlyConnect() {
    RequestAuthorizer access = access(false);
    for (Sample sample : samples()) {
      boolean may =
          access.check(
                  Caller.NODE,
                  request(sample.operation(), RequestAuthorizer.UNAUTHENTICATED, PARTITION))
              == null;
      boolean isToConnect =
          sample.operation() instanceof Operation.GetCatalog
              || sample.operation() instanceof CatalogChange.GrantClient
              || sample.operation().equals(new Operation.NewestCatalog(1, false));
      assertEquals(isToConnect, may, sample.toString());
    }
  }

  /// Nodes take from each other what one has let in.
  @Test
  void nothingIsLetInForATableThatIsNotKnownHere() {
    Caller boss = new Caller.User(User.digest("boss"));
    RequestAuthorizer access = access(false);
    Result.Refused refused =
        access.check(boss, request(new Operation.Get(KEY), "", UNKNOWN_PARTITION));
    assertNotNull(refused);
    assertEquals(Result.Reason.STALE_EPOCH, refused.reason());
    assertNotNull(check(access, boss, commit(new TableId(9), null)));
  }

  @Test
  void theStatusOfANodeNamesKeysOnlyToThoseWhoMayReadThem() {
    Map<String, Long> figures = new TreeMap<>(Map.of("uptime", 1L));
    KeyLoad.put(PARTITION, KEY, 5, 6, figures);
    figures.put(new SlowRequest(OperationKind.GET, PARTITION, KEY).figure(), 7L);
    figures.put(new SlowRequest(OperationKind.GET, UNKNOWN_PARTITION, KEY).figure(), 7L);
    new SlowRequestTable("carts", carts().partitionBy()).putInto(UNKNOWN_PARTITION, figures);
    figures.put("slow/of-a-later-release", 8L);
    NodeStatus status = new NodeStatus(NODE, "serving", 1, 1, List.of(), figures);
    RequestAuthorizer access = access(false);
    for (Map.Entry<String, Set<Need>> user : USERS.entrySet()) {
      int count = user.getValue().contains(Need.READ) ? 6 : 1;
      Caller caller = new Caller.User(User.digest(user.getKey()));
      assertEquals(count, figuresFor(access, caller, "", status), user.getKey());
      assertEquals(count, figuresFor(access, Caller.NODE, user.getKey(), status), user.getKey());
    }
    assertEquals(6, figuresFor(access, Caller.ADMINISTRATOR, "", status));
    assertEquals(1, figuresFor(access, Caller.NODE, RequestAuthorizer.UNAUTHENTICATED, status));
    assertEquals(1, figuresFor(access, Caller.ANYBODY, "", status));
    assertEquals(6, figuresFor(access(true), Caller.ANYBODY, "", status));
  }

  private static int figuresFor(
      RequestAuthorizer access, Caller caller, String principal, NodeStatus status) {
    return access.visibleTo(caller, principal, status).figures().size();
  }

  /// Where a range table divides are keys of its items.
  @Test
  void theCatalogHasKeysOfTablesOnlyForThoseWhoMayReadThem() throws MalformedException {
    TableSpec people = TableSpec.consensus("people").withReplicas(1).byRange("ann@a", "bob@b");
    List<PartitionDescriptor> partitions = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Bytes from = i == 0 ? Bytes.EMPTY : Key.encodedPrefix(people.splitAt().get(i - 1));
      Bytes to = i == 2 ? null : Key.encodedPrefix(people.splitAt().get(i));
      partitions.add(
          new PartitionDescriptor(new PartitionId(i + 1), CARTS, 1, 2, from, to, List.of(NODE)));
    }
    Table table = new Table(CARTS, people, partitions);
    Catalog catalog =
        Catalog.first(new UUID(0, 1), List.of(member()))
            .with(5, table, Catalog.Counters.FIRST)
            .with(5, new User("reader", User.digest("r"), Map.of("people", Right.READ)))
            .with(5, new User("other", User.digest("o"), Map.of("carts", Right.ADMINISTER)));
    RequestAuthorizer access = new RequestAuthorizer(false, catalog, List.of());

    for (Operation asked :
        List.of(new Operation.GetCatalog(1), new Operation.NewestCatalog(1, false))) {
      assertEquals(table, shown(access, catalog, new Caller.User(User.digest("r")), asked, ""));
      assertEquals(table, shown(access, catalog, Caller.NODE, asked, "reader"));
      assertEquals(table, shown(access, catalog, Caller.NODE, asked, ""));
      assertEquals(table, shown(access, catalog, Caller.ADMINISTRATOR, asked, ""));
      for (Table hidden :
          List.of(
              shown(access, catalog, new Caller.User(User.digest("o")), asked, ""),
              shown(access, catalog, new Caller.User(User.digest("gone")), asked, ""),
              shown(access, catalog, Caller.NODE, asked, "other"),
              shown(access, catalog, Caller.NODE, asked, RequestAuthorizer.UNAUTHENTICATED))) {
        assertEquals(3, hidden.partitions().size());
        assertEquals(
            List.of(Bytes.utf8("hidden-0001"), Bytes.utf8("hidden-0002")), hidden.spec().splitAt());
        // Nodes refuse what was routed by them.
        assertTrue(hidden.partitions().stream().allMatch(partition -> partition.epoch() == 0));
      }
    }
  }

  private static Table shown(
      RequestAuthorizer access, Catalog catalog, Caller caller, Operation asked, String principal)
      throws MalformedException {
    Request request = access.withPrincipal(caller, request(asked, principal, PartitionId.CATALOG));
    Catalog answered = Catalog.decode(VisibleCatalog.answer(catalog, request, 1).encoded());
    assertTrue(answered.users().isEmpty());
    return Objects.requireNonNull(answered.table("people"));
  }

  @Test
  void aConsumerMakesTheTableOfItsPositionsWithoutAnAdministrator() {
    Catalog catalog =
        Catalog.first(new UUID(0, 1), List.of(member()))
            .with(1, new User("mailer", User.digest("m"), Map.of("consumers", Right.WRITE)));
    RequestAuthorizer access = new RequestAuthorizer(false, catalog, List.of());
    Caller mailer = new Caller.User(User.digest("m"));
    TableSpec own = TableSpec.consensus("consumers").forNodes(3);
    assertNull(check(access, mailer, new CatalogChange.CreateTable(own)));
    TableSpec other = TableSpec.local("consumers").forNodes(3);
    assertNotNull(check(access, mailer, new CatalogChange.CreateTable(other)));
    assertNotNull(check(access, mailer, new CatalogChange.DropTable("consumers")));
  }
}
