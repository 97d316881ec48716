package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.FencingTokens;
import dev.gamut.node.statemachine.MigrationRemovalRecorder;
import dev.gamut.node.statemachine.PartitionFencingTokens;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.wire.FencePage.Position;
import dev.gamut.wire.MigrationRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Copies a migrated table's record of removed writes (`MigrationRemovalRecorder`) and its fencing
/// tokens to a new replica. The replica starts to record removals immediately, and copies the
/// existing records after the items, so that it misses no removal in between.
///
///     request    7 · id varint · position bytes
///     page       8 · id varint · optional next position bytes · log record
final class RemovalTransfer {
  static final int REQUEST = 7;
  static final int PAGE = 8;

  /// The prefix of a transfer position that requests a page of fencing tokens. It sorts after the
  /// positions of all pages of removed writes, so the tokens are copied last.
  private static final Bytes END = Bytes.wrap(new byte[] {-1, -1, -1});

  private final ReplicaHost host;
  private final ReplicaMoveTask.Shared replica;
  private final ReplicaStatePager retention;
  private final ReplicaStatePager records;
  private int unappliedPages;
  private boolean isClosed;

  RemovalTransfer(ReplicaHost host, ReplicaMoveTask.Shared replica) {
    this.host = host;
    this.replica = replica;
    this.retention =
        new ReplicaStatePager(
            host, (source, id, from) -> request(source, id, Bytes.concat(END, from)));
    this.records = new ReplicaStatePager(host, this::request);
  }

  void start(List<NodeId> sources) {
    boolean isNeeded =
        replica.machine().isSuccessor() && host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
    retention.start(isNeeded ? sources : List.of());
    records.start(isNeeded ? sources : List.of());
  }

  /// Requests the next page if it is due, and returns whether all pages have been applied.
  boolean proceed() {
    if (unappliedPages > 0) {
      return false;
    }
    retention.proceed();
    if (retention.isDone() && replica.core().antiEntropy().isCaughtUp()) {
      records.proceed();
    }
    return records.isDone();
  }

  private void request(NodeId source, long id, Bytes position) {
    host.send(source, out -> out.u8(replica.channel()).u8(REQUEST).varint(id).bytes(position));
  }

  void sendPage(NodeId to, long id, Bytes position) {
    MigrationRemovalRecorder watch = replica.machine().migration();
    if (!position.startsWith(END)) {
      watch.read(
          position, replica.pageBytesMax(), page -> send(to, id, page, page.next(), Bytes.EMPTY));
      return;
    }
    Bytes from = position.slice(END.length(), position.length());
    var request = new MigrationRequest.ReadFences(Position.START, replica.pageBytesMax(), from);
    PartitionFencingTokens fences = replica.machine().migrationRecords().fences();
    fences.read(
        request,
        Position.START,
        found -> {
          Bytes next = found.next().isEmpty() ? null : found.next();
          Bytes tokens =
              found.tokens().equals(FencingTokens.NONE) ? Bytes.EMPTY : found.tokens().encode();
          watch.read(END, replica.pageBytesMax(), page -> send(to, id, page, next, tokens));
        });
  }

  private void send(
      NodeId to, long id, MigrationRemovalRecorder.Page page, @Nullable Bytes next, Bytes fences) {
    if (!isClosed) {
      host.send(
          to,
          out -> {
            out.u8(replica.channel()).u8(PAGE).varint(id).optional(next, out::bytes);
            new LeaderlessLogRecord.Removals(page.untilMillis(), page.writes(), fences).write(out);
          });
    }
  }

  void close() {
    isClosed = true;
  }

  void receivePage(NodeId from, ByteReader in) throws MalformedException {
    long id = in.varint();
    Bytes next = in.bool() ? in.bytes() : null;
    if (!(LeaderlessLogRecord.decode(in.rest()) instanceof LeaderlessLogRecord.Removals page)) {
      throw new MalformedException("expected a page of removed writes");
    }
    if (retention.advance(from, id, next) || records.advance(from, id, next)) {
      unappliedPages++;
      replica
          .log()
          .append(
              page,
              _ -> {
                unappliedPages--;
                var _ = proceed();
              });
    }
  }
}
