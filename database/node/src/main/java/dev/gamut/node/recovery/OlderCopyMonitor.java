package dev.gamut.node.recovery;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.environment.NodeWorld;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.JournalMetrics;
import dev.gamut.world.Loop;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Detects that this node's disk is outdated: a file system snapshot, or a directory that another
/// one has superseded. Such a disk is intact, but lacks votes and acknowledged writes. Runs on the
/// first loop.
///
///     report    each node periodically sends its [JournalPosition], which the others store
///     ask       a starting node names its disk to each peer, and asks for its own last report; the
///               peer responds once it has durably recorded the disk
///     confirm   replicas communicate with a peer only after it has reported no later state
///     recover   otherwise, the node records that it is outdated and starts a new generation; if
///               its replicas already run, it exits, and the next process recovers
///
/// An empty replica recovers from enough peers to intersect every quorum. Each of them has recorded
/// the new disk, so the superseded one cannot complete a quorum of that partition.
///
/// The snapshots of a cluster are not simultaneous, so after a rollback of all nodes most appear
/// outdated, and no quorum would remain. A node therefore continues from its disk if only reports
/// read from journals contradict it, and another node is in the same situation.
public final class OlderCopyMonitor {
  /// Frames for this one are for no replica.
  public static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 2);

  /// How long replicas wait for responses before they start. It only avoids a restart.
  private static final long PATIENCE_NANOS = 300_000_000L;

  /// How long a contradicted node looks for a second one.
  private static final long DOUBT_NANOS = 3_000_000_000L;

  private static final int TELL = 0;
  private static final int ASK = 1;
  private static final int ANSWER = 2;

  private static final int STORED_REPORT = 1;
  private static final int CONTRADICTED = 2;

  private final NodeId self;
  private final Supplier<Catalog> catalog;
  private final NodeWorld world;
  private final Shard first;
  private final RecoveredReplicas found;
  private final PeerAdmission admission;
  private final DiskReports reports;
  private final long nonce;
  private final boolean startedEmpty;

  /// The peers that know of no later state.
  private final Set<NodeId> confirmed = new TreeSet<>();

  /// The peers that were asked in response to a message since the last [#askPeers].
  private final Set<NodeId> prompted = new TreeSet<>();

  /// Where the journal ended when this node started.
  private JournalPosition began;

  /// False until the generation is loaded, and while a new one is being saved.
  private boolean isIdentified;

  /// A stored report of a later state, while it is open whether the whole cluster was rolled back.
  private @Nullable JournalPosition doubt;

  private boolean wasContradicted;
  private long reportedRecords = -1;
  private long reportedPosition;

  /// Whether the last report may have preceded the sync of the records that caused it.
  private boolean isSyncPending;

  private @Nullable Runnable begin;
  private Loop.@Nullable Timer waiting;

  public OlderCopyMonitor(NodeContext node, RecoveredReplicas found, PeerAdmission admission) {
    this.self = node.settings().self();
    this.catalog = node.catalog();
    this.world = node.world();
    this.first = node.shards().first();
    this.found = found;
    this.admission = admission;
    this.reports = new DiskReports(first, world.recovered().groups().get(DiskReports.GROUP));
    this.nonce = world.entropy().nextLong();
    this.startedEmpty = found.isEmpty();
    this.began = new JournalPosition(world.recovered().journalId(), 0, world.recovered().durable());
  }

  /// Finds out whether the disk is an older copy, and tells that to what was found on it.
  ///
  /// @param done called before any replica may begin
  public void check(Runnable done) {
    first.store().get(StoreKeys.copies(), note -> first.run(() -> loaded(note, done)));
  }

  private void loaded(@Nullable Bytes encoded, Runnable done) {
    CopyNote note = CopyNote.decode(encoded);
    long generation = Math.max(note.generation(), reports.generation());
    began = new JournalPosition(began.journal(), generation, began.durable());
    found.olderBelow(note.olderBelow());
    if (note.isRecovering()) {
      wasContradicted = true;
      found.isOlderCopy();
    }
    if (startedEmpty) {
      supersede(began);
    } else {
      identified();
    }
    if (startedEmpty || found.isOlder() || others().isEmpty()) {
      done.run();
    } else {
      begin = done;
      waiting = first.loop().schedule(first.monotonicNanos() + PATIENCE_NANOS, this::begin);
    }
  }

  private List<NodeId> others() {
    return catalog.get().members().stream().map(Member::id).filter(id -> !id.equals(self)).toList();
  }

  private void begin() {
    Runnable due = begin;
    begin = null;
    close();
    if (due != null) {
      due.run();
    }
  }

  private void identified() {
    isIdentified = true;
    askPeers();
  }

  /// Repeats the question to the members whose response is needed. Called with every heartbeat.
  public void askPeers() {
    prompted.clear();
    others().stream().filter(this::needsAnswer).forEach(this::ask);
  }

  /// Asks a node that has sent a message, which this node's catalog may not list yet.
  public void contacted(NodeId from) {
    if (needsAnswer(from) && prompted.add(from)) {
      ask(from);
    }
  }

  private boolean needsAnswer(NodeId peer) {
    return isIdentified && (doubt != null || !confirmed.contains(peer));
  }

  private void ask(NodeId peer) {
    admission.announceTo(peer);
    first.send(peer, CHANNEL, 0, out -> began.at(0).write(out.u8(ASK).i64(nonce)));
  }

  /// Reports the journal's position, but not to a peer whose response could then reflect it.
  public void runMaintenance() {
    reports.runMaintenance();
    JournalMetrics journal = world.recovered().journal().stats();
    // Saved reports are no progress, or idle nodes would keep each other writing.
    long records = journal.records() - reports.records();
    if (records > reportedRecords || isSyncPending) {
      isSyncPending = records > reportedRecords;
      reportedRecords = Math.max(records, reportedRecords);
      reportedPosition = journal.durable();
    }
    for (NodeId peer : others()) {
      if (confirmed.contains(peer)) {
        first.send(peer, CHANNEL, 0, out -> began.at(reportedPosition).write(out.u8(TELL).i64(1)));
      }
    }
  }

  public void receive(NodeId from, Bytes body) {
    try {
      ByteReader in = new ByteReader(body);
      int kind = in.u8();
      long number = in.i64();
      switch (kind) {
        case TELL -> told(from, JournalPosition.read(in), number != 0);
        case ASK -> asked(from, number, in.remaining() > 0 ? JournalPosition.read(in) : null);
        case ANSWER -> {
          JournalPosition last = in.bool() ? JournalPosition.read(in) : null;
          if (number == nonce && needsAnswer(from)) {
            boolean storesReports = in.remaining() > 0;
            answered(from, last, storesReports, storesReports ? in.u8() : 0);
          }
        }
        default -> throw new MalformedException("kind " + kind + " is not known here");
      }
    } catch (MalformedException e) {
      first.event(LogLine.of("journal-position-dropped", "from", from, "reason", e.getMessage()));
    }
  }

  /// @param ordersDisks false for release 0.5.0, whose empty disks all start at generation 0
  private void told(NodeId from, JournalPosition now, boolean ordersDisks) {
    JournalPosition last = reports.of(from);
    if (last == null || !now.isBefore(last) || (!ordersDisks && last.journal() != now.journal())) {
      reports.put(from, now, () -> {});
    }
  }

  /// @param disk null from release 0.5.0
  private void asked(NodeId from, long question, @Nullable JournalPosition disk) {
    JournalPosition last = reports.of(from);
    if (disk != null && (last == null || last.generation() < disk.generation())) {
      reports.put(from, disk, () -> answer(from, question));
    } else if (reports.isSaved(from)) {
      answer(from, question);
    }
  }

  private void answer(NodeId to, long question) {
    JournalPosition last = reports.of(to);
    int flags = (reports.isLive(to) ? 0 : STORED_REPORT) | (wasContradicted ? CONTRADICTED : 0);
    admission.announceTo(to);
    first.send(
        to,
        CHANNEL,
        0,
        out -> out.u8(ANSWER).i64(question).optional(last, each -> each.write(out)).u8(flags));
  }

  private void answered(
      NodeId from, @Nullable JournalPosition last, boolean storesReports, int flags) {
    boolean isTrusted = confirmed.contains(from) || Defect.TRUST_OLDER_COPY.isPlanted();
    if (last != null && !isTrusted && began.isBefore(last)) {
      contradicted(from, last, (flags & STORED_REPORT) != 0);
    } else if (doubt == null
        && (isTrusted || !storesReports || (last != null && began.isOfSameDisk(last)))) {
      confirmed.add(from);
      admission.confirm(from);
      if (confirmed.containsAll(others())) {
        begin();
      }
    }
    if (doubt != null && (flags & CONTRADICTED) != 0) {
      first.event(
          LogLine.of(
              "cluster-rolled-back",
              "reason",
              "the disks of this node and "
                  + from
                  + " are both older copies; the node continues from its copy"));
      supersede(doubt);
      begin();
    }
  }

  private void contradicted(NodeId from, JournalPosition later, boolean isStored) {
    if (startedEmpty || found.isOlder()) {
      supersede(later);
    } else if (!isStored) {
      isOlder(from, later);
    } else if (doubt == null) {
      doubt = later;
      wasContradicted = true;
      admission.suspend();
      close();
      waiting =
          first.loop().schedule(first.monotonicNanos() + DOUBT_NANOS, () -> isOlder(from, later));
    }
  }

  private void supersede(JournalPosition last) {
    startGenerationAfter(last);
    reports.saveGeneration(began.generation(), this::identified);
  }

  /// The time of day orders this generation after those that only unreachable peers know.
  private void startGenerationAfter(JournalPosition last) {
    long next = Math.max(began.generation(), last.generation()) + 1;
    began =
        new JournalPosition(
            began.journal(), Math.max(next, world.clock().wall().latestMillis()), began.durable());
    isIdentified = false;
    doubt = null;
    confirmed.clear();
    admission.suspend();
    close();
  }

  private void isOlder(NodeId from, JournalPosition last) {
    String reason =
        "this node's disk was reverted to an older copy or has lost its latest writes: "
            + from
            + " has seen a later state";
    first.event(
        LogLine.of(
            "older-copy",
            "reason",
            reason,
            "help",
            "the missing writes are recovered from the other nodes; partitions without"
                + " another replica are served from the older copy"));
    startGenerationAfter(last);
    // Nothing may begin before the note is durable.
    write(
        new CopyNote(began.generation(), CopyNote.RECOVERING),
        () -> {
          if (begin != null) {
            found.isOlderCopy();
            identified();
            begin();
          } else {
            world
                .fatal()
                .accept(new IllegalStateException(reason + "; it recovers when it starts again"));
          }
        });
  }

  /// All replicas have begun, and each knows by itself what it must recover.
  public void replicasBegan() {
    if (found.isOlder()) {
      write(new CopyNote(began.generation(), found.olderBelow()), () -> {});
    }
  }

  private void write(CopyNote note, Runnable done) {
    Store store = first.store();
    if (store.write(new Store.Batch().put(StoreKeys.copies(), note.encode())) == Store.STALLED) {
      store.onWritable(() -> write(note, done));
    } else {
      store.flush(done);
    }
  }

  public void close() {
    if (waiting != null) {
      waiting.cancel();
    }
  }

  /// The note in the store that the node's disk was an older copy: `generation varint · olderBelow
  /// varint`.
  ///
  /// @param generation see [JournalPosition#generation]
  /// @param olderBelow replicas of leaderless tables with an origin below this are of an older copy
  ///   until they are rebuilt; 0 while it is not known which replicas the node had
  private record CopyNote(long generation, long olderBelow) {
    static final long RECOVERING = 0;
    private static final CopyNote NONE = new CopyNote(0, 1);

    static CopyNote decode(@Nullable Bytes encoded) {
      if (encoded == null) {
        return NONE;
      }
      try {
        ByteReader in = new ByteReader(encoded);
        return new CopyNote(in.varint(), in.varint());
      } catch (MalformedException e) {
        throw new IllegalStateException("the note of an older copy cannot be read", e);
      }
    }

    Bytes encode() {
      return new ByteWriter(18).varint(generation).varint(olderBelow).take();
    }

    boolean isRecovering() {
      return olderBelow == RECOVERING;
    }
  }
}
