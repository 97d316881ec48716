package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SessionMark;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestRules;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Result;
import dev.gamut.wire.Selection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads one page of a leaderless partition from a quorum of its replicas.
///
/// Every replica is queried for the same key range. Items on which the responses agree go on the
/// page directly. If a key is missing from some responses or differs between them, the pages do not
/// show whether it is newer or deleted. It is then read separately from a quorum, which also
/// repairs it.
final class QuorumPage {
  /// The maximum number of concurrent reads of keys on which the replicas disagree.
  private static final Limit WIDTH = new Limit("client.scan-repair-width", 64, 1, 4);

  private static final RarePath DISAGREEMENT = new RarePath("client.scan-disagreement");

  private final OperationDispatcher dispatcher;
  private final ScanPlan plan;
  private final PageRead pageRead;
  private final Selection selection;
  private final int readers;
  private final List<PendingOperation> pending = new ArrayList<>();
  private final List<Result.Page> pages = new ArrayList<>();
  private final ArrayDeque<Bytes> doubtful = new ArrayDeque<>();
  private final TreeMap<Bytes, Item> items;
  private Consumer<Reply> done = unused -> {};
  private @Nullable Reply failure;

  /// The position up to which all responses cover the range; null if they cover all of it.
  private @Nullable Bytes end;

  private EpochCheck epoch;
  private int waiting;

  /// The number of replicas that have responded, not counting one that a replica move is replacing.
  /// If these alone form a quorum, the page is valid even if the move has completed, so the
  /// partition's epoch need not be confirmed.
  private int lasting;

  /// The replicas that were responsive when the page was requested, and have not responded yet. The
  /// read waits for these even after it has a quorum, but not for the other replicas.
  private final List<NodeId> awaited = new ArrayList<>();

  /// A timer that ends the wait for the replicas in `awaited`. A replica with an outdated catalog
  /// appears responsive, but rejects every attempt.
  private final TimedTask patience =
      new TimedTask() {
        @Override
        public void fire(long nowNanos) {
          awaited.clear();
          unlessDone(QuorumPage.this::evaluate);
        }
      };

  /// The number of replicas that must respond: the read quorum, or all usable replicas if fewer
  /// remain because others are being rebuilt. That suffices, because each write of a rebuilding
  /// replica is also on another one.
  private int needed;

  private @Nullable QuorumSessionMarks marks;
  private boolean checksSession;
  private boolean isDone;

  /// Whether a first try, which gets half of the time, has failed to reach a quorum, as during a
  /// cutover. The second try uses all the remaining time.
  private boolean isLate;

  /// The parameters of the page's requests.
  record PageRead(Operation.Scan scan, ReadTerms terms, long deadlineNanos, RequestShape stated) {}

  QuorumPage(OperationDispatcher dispatcher, ScanPlan plan, PageRead pageRead, int readers) {
    this.dispatcher = dispatcher;
    this.plan = plan;
    this.pageRead = pageRead;
    this.selection = pageRead.scan().selection();
    this.items = new TreeMap<>(selection::compare);
    this.readers = readers;
    this.epoch = new EpochCheck(dispatcher, plan.table().table().locate(pageRead.scan().from()));
  }

  /// Returns how many replicas the client must query for a scan at this level, or 0 if one replica
  /// serves or rejects the scan on its own. A quorum of one is also handled here, because only the
  /// client knows that one replica suffices.
  static int readers(Table table, ReadTerms terms) {
    Level.Kind level = terms.level().rungs().getFirst().kind();
    return RequestRules.scanReaders(table.spec(), level, terms.quorum());
  }

  void start(Consumer<Reply> whenDone) {
    done = whenDone;
    ask();
  }

  /// Requests the page from the replicas of the latest known epoch, discarding earlier responses.
  private void ask() {
    PartitionDescriptor partition = epoch.latest();
    epoch = new EpochCheck(dispatcher, partition);
    pending.clear();
    pages.clear();
    lasting = 0;
    end = null;
    failure = null;
    List<NodeId> complete = nearest(completeSites(plan.table().table().spec(), partition));
    needed = Math.min(readers, complete.size());
    awaited.clear();
    if (!isLate) {
      awaited.addAll(
          matching(complete, node -> isInReach(node) && node.isHealthy(dispatcher.now())));
    }
    checksSession = needsSessionPast(partition) && !readsEveryCopy(partition);
    ReadTerms each = terms(checksSession ? Level.session() : Level.eventual(), 0);
    SessionView session = each.session();
    if (session != null && session.isSession()) {
      marks = new QuorumSessionMarks(session);
      each =
          new ReadTerms(each.level(), false, 0, each.timeoutNanos(), marks)
              .withIntent(each.intent());
    }
    // An unresponsive replica must not consume the time that is needed to read single keys.
    long now = dispatcher.now();
    long deadline = isLate ? pageRead.deadlineNanos() : now + (pageRead.deadlineNanos() - now) / 2;
    for (NodeId replica : complete) {
      PendingOperation.Spec spec =
          plan.table()
              .spec(pageRead.scan().from(), pageRead.scan(), each, deadline)
              .at(replica)
              .statedAs(pageRead.stated());
      int index = pending.size();
      pending.add(dispatcher.prepare(spec, reply -> step(() -> answered(index, replica, reply))));
    }
    waiting = pending.size();
    long attemptNanos = dispatcher.config().attemptTimeoutNanos();
    dispatcher.queue().set(patience, now + dispatcher.channels().withRoundTrips(attemptNanos, 2));
    List.copyOf(pending).forEach(dispatcher::submit);
  }

  /// Returns whether the page must include the writes that the session has seen. A quorum alone can
  /// miss those that the session wrote in another site or with fewer copies.
  private boolean needsSessionPast(PartitionDescriptor partition) {
    SessionView session = pageRead.terms().session();
    SessionMark mark = session == null ? null : session.markOf(partition.id());
    return level() == Level.Kind.SESSION
        || (level() != Level.Kind.EVENTUAL && mark != null && !mark.isEmpty());
  }

  /// Whether the quorum includes every node that can have a write that the session has seen.
  private boolean readsEveryCopy(PartitionDescriptor partition) {
    SessionView session = pageRead.terms().session();
    SessionMark mark = session == null ? null : session.markOf(partition.id());
    boolean mayBeLost =
        mark != null
            && mark.dots().stream()
                .anyMatch(
                    dot -> partition.peers().former().contains(ReplicaOrigins.owner(dot.origin())));
    return readers >= partition.replicas().size()
        && !mayBeLost
        && partition.peers().move() == null
        && !plan.table().table().spec().quorums().sloppy();
  }

  /// Runs a step so that an unexpected exception ends only this call.
  private void step(Runnable step) {
    dispatcher.steps().run(done, step);
  }

  private ReadTerms terms(Level level, int quorum) {
    ReadTerms terms = pageRead.terms();
    return new ReadTerms(level, false, quorum, terms.timeoutNanos(), terms.session());
  }

  /// Returns the replicas of the client's site, or of another site if too few are reachable.
  private List<NodeId> nearest(List<List<NodeId>> sites) {
    CatalogView view = dispatcher.catalog().view();
    List<List<NodeId>> order = new ArrayList<>(sites);
    order.sort(Comparator.comparing(site -> view == null || !view.isNear(site.getFirst())));
    return order.stream()
        .filter(site -> matching(site, this::isInReach).size() >= Math.min(readers, site.size()))
        .findFirst()
        .orElse(order.getFirst());
  }

  /// Returns a partition's replicas by site. Omits rebuilding replicas, which reject scans, and the
  /// sites that have only such replicas, unless that would leave no site.
  static List<List<NodeId>> completeSites(TableSpec table, PartitionDescriptor partition) {
    List<List<NodeId>> sites = partition.sites(table);
    List<List<NodeId>> complete =
        sites.stream()
            .map(site -> site.stream().filter(node -> !partition.isRebuilding(node)).toList())
            .filter(site -> !site.isEmpty())
            .toList();
    return complete.isEmpty() ? sites : complete;
  }

  private boolean isInReach(RequestChannel node) {
    return node.isReachable(dispatcher.now());
  }

  private List<NodeId> matching(List<NodeId> replicas, Predicate<RequestChannel> condition) {
    CatalogView view = dispatcher.catalog().view();
    List<NodeId> matching = new ArrayList<>();
    for (NodeId replica : replicas) {
      RequestChannel channel = view == null ? null : view.nodeOrNull(replica);
      if (channel != null && condition.test(channel)) {
        matching.add(replica);
      }
    }
    return matching;
  }

  private void answered(int index, NodeId replica, Reply reply) {
    if (isDone) {
      return;
    }
    waiting--;
    if (reply instanceof Reply.Part(Result.Page page)) {
      pages.add(page);
      lasting += replica.equals(epoch.replaced()) ? 0 : 1;
      Bytes reached = endOf(pending.get(index), page);
      if (reached != null && (end == null || selection.compare(reached, end) < 0)) {
        end = reached;
      }
    } else if (!(reply instanceof Reply.Failed) || !hasMissedSessionPast()) {
      failure = reply;
    }
    awaited.remove(replica);
    evaluate();
  }

  private void evaluate() {
    // A replica that is behind the session rejects every attempt until it has caught up.
    if ((checksSession || awaited.isEmpty()) && pages.size() >= readers) {
      pending.forEach(dispatcher::cancel);
      waiting = 0;
    }
    if (waiting > 0) {
      return;
    }
    dispatcher.queue().remove(patience);
    if (epoch.hasChanged()) {
      ask();
    } else if (lasting >= readers) {
      compare();
    } else if (pages.size() >= needed) {
      epoch.confirm(
          needed < readers,
          pageRead.deadlineNanos(),
          () -> unlessDone(this::compare),
          () -> unlessDone(this::ask),
          failed -> unlessDone(() -> end(failed)));
    } else if (!isLate
        && failure instanceof Reply.Failed(Failure why)
        && why.reason() == Failure.Reason.UNAVAILABLE) {
      isLate = true;
      ask();
    } else {
      end(unavailable(requireNonNull(failure)));
    }
  }

  /// Returns whether a replica has failed because it lacks writes that the session has seen. That
  /// failure can be permanent, so it is reported in preference to the errors of other replicas.
  private boolean hasMissedSessionPast() {
    return failure instanceof Reply.Failed(Failure failed)
        && failed.message().contains(Result.Refused.BEHIND_SESSION.message());
  }

  private void unlessDone(Runnable step) {
    if (!isDone) {
      step(step);
    }
  }

  private Reply unavailable(Reply why) {
    if (!(why instanceof Reply.Failed(Failure failed))) {
      return why;
    }
    return Reply.Failed.of(
        failed.reason(),
        Text.format(
            "%s responded, but this scan requires %d%s: %s",
            Text.count(pages.size(), "replica"),
            readers,
            pageRead.terms().intent() == RequestIntent.ALL_ACKNOWLEDGED
                ? " to find every acknowledged write"
                : "; level eventual requires only one",
            failed.message()));
  }

  /// Returns the position up to which a response covers the range; null for all of it.
  private @Nullable Bytes endOf(PendingOperation by, Result.Page page) {
    if (page.next() != null || selection.isDescending()) {
      return page.next();
    }
    PartitionDescriptor partition = by.answeredBy == null ? null : by.answeredBy.descriptor();
    return ScanPlan.earlier(pageRead.scan().to(), partition == null ? null : partition.to());
  }

  /// Returns an action that records the replicas' responses in the session. The action does not
  /// keep the page's items in memory. Run it only if the scan returns the page, because it can make
  /// the session's later reads, even at a fallback level, depend on an unreachable replica.
  Runnable sessionUpdate() {
    QuorumSessionMarks collected = marks;
    int quorum = needed;
    return collected == null ? () -> {} : () -> collected.record(quorum);
  }

  private void compare() {
    TreeMap<Bytes, List<Item>> found = new TreeMap<>();
    for (Result.Page page : pages) {
      for (Result.EncodedItem item : page.items()) {
        if (end == null || selection.hasPassed(end, item.encodedKey())) {
          found.computeIfAbsent(item.encodedKey(), unused -> new ArrayList<>()).add(item.item());
        }
      }
    }
    found.forEach(
        (key, held) -> {
          if (held.size() == pages.size()
              && held.stream().map(this::versions).distinct().count() == 1
              && !DISAGREEMENT.isTaken()) {
            items.put(key, held.getFirst());
          } else {
            doubtful.add(key);
          }
        });
    readDoubtful();
  }

  /// Returns a value that is equal for two replicas if they store the same item. A counter is
  /// returned as a sum, so the dots of its increments are compared.
  private Object versions(Item item) {
    if (plan.table().table().spec().quorums().conflict() == ConflictPolicy.COUNTER) {
      return item.context();
    }
    Set<Version> versions = new HashSet<>();
    item.siblings().forEach(sibling -> versions.add(sibling.version()));
    return versions;
  }

  private void readDoubtful() {
    while (!isDone && !doubtful.isEmpty() && !WIDTH.isReachedBy(waiting)) {
      Bytes key = doubtful.remove();
      boolean isDecided = plan.table().table().spec().quorums().conditionalOnly();
      ReadTerms terms = isDecided ? terms(Level.linearizable(), 0) : terms(levelOfKeys(), readers);
      PendingOperation read =
          dispatcher.prepare(
              plan.table()
                  .spec(key, new Operation.Get(key), terms, pageRead.deadlineNanos())
                  .statedAs(pageRead.stated()),
              reply -> step(() -> read(key, reply)));
      pending.add(read);
      waiting++;
      dispatcher.submit(read);
    }
    if (!isDone && waiting == 0) {
      List<Result.EncodedItem> page = new ArrayList<>(items.size());
      items.forEach((key, item) -> page.add(new Result.EncodedItem(key, item)));
      end(new Reply.Part(new Result.Page(page, end)));
    }
  }

  private Level.Kind level() {
    return pageRead.terms().level().rungs().getFirst().kind();
  }

  private Level levelOfKeys() {
    if (level() == Level.Kind.SESSION) {
      return Level.session();
    }
    return level() == Level.Kind.ATOMIC ? Level.atomic() : Level.OF_TABLE;
  }

  private void read(Bytes key, Reply reply) {
    if (isDone) {
      return;
    }
    waiting--;
    if (!(reply instanceof Reply.Read(Item item, var unused))) {
      end(reply);
      return;
    }
    if (item != null) {
      items.put(key, item);
    }
    readDoubtful();
  }

  private void end(Reply reply) {
    cancel();
    done.accept(reply);
  }

  /// Cancels the read without a reply.
  void cancel() {
    isDone = true;
    dispatcher.queue().remove(patience);
    pending.forEach(dispatcher::cancel);
  }
}
