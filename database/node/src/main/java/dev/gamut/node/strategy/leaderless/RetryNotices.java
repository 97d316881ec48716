package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.UsedWriteNumbers;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Ensures that a peer learns which retried writes this replica has applied before it processes any
/// later message of this replica. A node that missed a retry would otherwise learn of a later write
/// first, and let a delayed attempt of the retried write replace it.
///
/// A notice holds a range of the sender's changes of [ClientSequences]. A message states the change
/// that it requires, and is dropped unless the receiver has all changes up to that one. Notices are
/// repeated until [WriteNumberExchange] has an acknowledgment.
///
///     notice     0 · stream varint · acknowledged varint · after varint · last varint ·
///                more u8 · numbers
///     message    1 · stream varint · required varint · message
public final class RetryNotices {
  private static final int NOTICE = 0;
  private static final int MESSAGE = 1;
  private static final int NOTICES_PER_MESSAGE_MAX = 8;
  private static final Limit BYTES_MAX =
      new Limit("leaderless.retry-notice-bytes", 65_536, 64, 256);
  private static final Limit INTERVAL_NANOS =
      new Limit("leaderless.retry-notice-nanos", 10_000_000, 100_000, 5_000_000);

  /// The minimum interval before a notice of retried writes is sent again, for each client that it
  /// lists. Large notices are thus repeated less often.
  private static final long NANOS_PER_CLIENT = 100_000;

  private final ReplicaHost host;
  private final ReplicaMoveTask.Shared replica;
  private final ClientSequences sequences;
  private final Map<NodeId, Outgoing> outgoing = new TreeMap<>();
  private final Map<NodeId, Incoming> incoming = new TreeMap<>();
  private int pendingRecords;

  /// The numbers from notices that arrived while the journal had no space, by client.
  private final Map<Long, UsedWriteNumbers> unlogged = new TreeMap<>();

  private static final class Outgoing {
    /// A random ID for the sequence of notices about retried writes that this replica sends to one
    /// peer. The notices' numbering restarts in each process and epoch, and the ID keeps the peer
    /// from confusing it with an earlier one.
    final long stream;

    long sent;
    boolean hasMore;
    long requestDueNanos = Long.MIN_VALUE;

    /// The earliest time at which this replica resends its unacknowledged notices of retried writes
    /// ahead of a response to the peer. `requestDueNanos` is the same for requests. The two are
    /// separate because requests are sent even while the peer is disconnected, so the notices ahead
    /// of them may all have been lost.
    long responseDueNanos = Long.MIN_VALUE;

    Outgoing(long stream) {
      this.stream = stream;
    }

    ByteWriter header(ByteWriter out, int kind) {
      return out.u8(LeaderlessReplica.NOTICES).u8(kind).varint(stream);
    }
  }

  /// How far this replica has received one peer's notices of retried writes. Each notice covers a
  /// range of the peer's consecutively numbered changes to the clients' write numbers.
  ///
  /// @param stream identifies the peer's numbering, which restarts in each process and epoch
  /// @param received the change number up to which no notice is missing
  /// @param complete the highest change number up to which no notice is missing, and after which
  ///   the peer had no further changes to send
  private record Incoming(long stream, long received, long complete) {}

  RetryNotices(ReplicaHost host, ReplicaMoveTask.Shared replica) {
    this.host = host;
    this.replica = replica;
    this.sequences = replica.machine().sequences();
  }

  /// Reads the header of a message between leaderless replicas, and returns its channel, the byte
  /// that identifies the receiving component. A protocol message can be wrapped in a further header
  /// that names the notices of retried writes that must precede it. That header is skipped, and the
  /// channel of the wrapped message is returned.
  public static int readChannel(ByteReader in) throws MalformedException {
    int channel = in.u8();
    if (channel != LeaderlessReplica.NOTICES || in.u8() != MESSAGE) {
      return channel;
    }
    long _ = in.varint();
    long _ = in.varint();
    return LeaderlessReplica.PLAIN;
  }

  void restart() {
    outgoing.clear();
  }

  /// Sends a protocol message to a node, preceded by notices of the client write numbers that the
  /// node may be missing. These are the changes to `ClientSequences` after `acknowledged`, the last
  /// change that the node has confirmed.
  void send(NodeId node, long acknowledged, LeaderlessMessage message) {
    Outgoing peer = outgoing.computeIfAbsent(node, _ -> new Outgoing(host.seed() >>> 8));
    boolean isResponse =
        message instanceof LeaderlessMessage.WriteResponse
            || message instanceof LeaderlessMessage.ItemResponse;
    long now = host.monotonicNanos();
    boolean continues = peer.hasMore && !host.isUnreachable(node);
    if (!continues && now >= (isResponse ? peer.responseDueNanos : peer.requestDueNanos)) {
      peer.sent = acknowledged;
      int clients = sendNotices(node, peer, acknowledged);
      long dueNanos = now + Math.max(INTERVAL_NANOS.get(), clients * NANOS_PER_CLIENT);
      if (isResponse) {
        peer.responseDueNanos = dueNanos;
      } else {
        peer.requestDueNanos = dueNanos;
      }
    } else if (continues || (!peer.hasMore && peer.sent < sequences.lastRetry())) {
      int _ = sendNotices(node, peer, acknowledged);
    }
    // A lookup neither transfers nor acknowledges a write.
    boolean isLookup =
        message instanceof LeaderlessMessage.RetryLookupRequest
            || message instanceof LeaderlessMessage.RetryLookupResponse;
    long required = isLookup ? 0 : sequences.lastRetry();
    host.send(
        node, out -> LeaderlessCodec.write(peer.header(out, MESSAGE).varint(required), message));
  }

  /// Sends a node the next notices that it has not acknowledged. A notice lists the write numbers
  /// of clients whose retried writes this replica has applied. Returns how many clients the notices
  /// list.
  private int sendNotices(NodeId node, Outgoing peer, long acknowledged) {
    int clients = sendNotice(node, peer, acknowledged);
    for (int i = 1; i < NOTICES_PER_MESSAGE_MAX && peer.hasMore; i++) {
      clients += sendNotice(node, peer, acknowledged);
    }
    return clients;
  }

  private int sendNotice(NodeId node, Outgoing peer, long acknowledged) {
    Map<Long, UsedWriteNumbers> page = new TreeMap<>();
    long after = Math.max(peer.sent, acknowledged);
    long last = sequences.changedAfter(after, false, BYTES_MAX.getInt(), page);
    peer.sent = last;
    peer.hasMore = last < sequences.lastChange();
    host.send(
        node,
        out -> {
          peer.header(out, NOTICE).varint(acknowledged).varint(after).varint(last);
          UsedWriteNumbers.write(page, out.u8(peer.hasMore ? 1 : 0));
        });
    return page.size();
  }

  void receive(NodeId from, ByteReader in, LeaderlessReplica target) throws MalformedException {
    int kind = in.u8();
    long stream = in.varint();
    Incoming known = incoming.get(from);
    if (known == null || known.stream() != stream) {
      known = new Incoming(stream, 0, 0);
    }
    if (kind == NOTICE) {
      long received = Math.max(in.varint(), known.received());
      long after = in.varint();
      long last = in.varint();
      long complete = Math.max(known.complete(), in.u8() == 0 ? last : 0);
      apply(UsedWriteNumbers.read(in));
      if (after <= received) {
        incoming.put(from, new Incoming(stream, Math.max(received, last), complete));
      }
    } else if (kind != MESSAGE) {
      throw new MalformedException("unknown kind of retry notice");
    } else if (in.varint() <= known.complete()) {
      target.receivePlain(from, in.remaining(), LeaderlessCodec.read(in));
    }
  }

  /// Adds the write numbers of a received notice. They take effect before they are logged, so that
  /// a slow disk delays no message.
  private void apply(Map<Long, UsedWriteNumbers> page) {
    Bytes record = sequences.recordOf(page);
    page.forEach(sequences::addRemote);
    if (record == null) {
      return;
    }
    if (host.hasDiskSpace()) {
      log(record);
    } else {
      page.forEach(
          (client, used) ->
              unlogged.merge(client, used, (a, b) -> UsedWriteNumbers.unionOf(List.of(a, b))));
    }
  }

  /// Logs the numbers that took effect while the journal had no space. Call it before a page is
  /// acknowledged: the page's own record omits known numbers, and the peer does not resend them.
  void logDeferred() {
    if (!unlogged.isEmpty()) {
      log(ClientSequences.encodeRecord(unlogged));
      unlogged.clear();
    }
  }

  private void log(Bytes record) {
    pendingRecords++;
    replica.log().append(record, HybridTime.ZERO, _ -> pendingRecords--);
  }

  /// Runs an action once the write numbers from all received notices are logged.
  void onceLogged(Runnable action) {
    if (pendingRecords == 0) {
      action.run();
    } else {
      replica.log().onceApplied(action);
    }
  }
}
