package dev.gamut.redis.cluster;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.NodeId;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.LuaScriptCommands;
import dev.gamut.redis.lua.LuaScript;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Makes the script that a gateway has pinned to a job available to its executor. A node keeps each
/// script that a peer has sent until that peer releases it, so no cache decides whether a job runs.
final class PeerScriptTransfer {
  /// A gateway releases its scripts at a peer once they exceed this size.
  private static final Limit BYTES_MAX = new Limit("redis.pinned-script-bytes", 2 << 20, 1, 4_000);

  private final Peers peers;

  private final Map<NodeId, Sent> sent = new TreeMap<>();
  private final Map<NodeId, Map<String, LuaScript>> received = new TreeMap<>();

  private static final class Sent {
    final Set<String> names = new HashSet<>();
    long bytes;
  }

  PeerScriptTransfer(Peers peers) {
    this.peers = peers;
  }

  /// Sends the scripts of a job that a peer lacks. The job must follow immediately.
  void send(NodeId peer, Job job) {
    Sent earlier = sent.get(peer);
    if (earlier != null && BYTES_MAX.isExceededBy(earlier.bytes)) {
      release(peer);
    }
    Sent known = sent.computeIfAbsent(peer, _ -> new Sent());
    for (Job.Command command : job.commands()) {
      LuaScript script = LuaScriptCommands.pinnedTo(command);
      if (script != null && known.names.add(script.name())) {
        known.bytes += LuaScriptCommands.sizeOf(script);
        peers.send(peer, new RedisPeerMessage.PinScript(script.text()));
      }
    }
  }

  private void release(NodeId peer) {
    sent.remove(peer);
    peers.send(peer, new RedisPeerMessage.ReleaseScripts());
  }

  /// Makes the peers forget this node's scripts, after `SCRIPT FLUSH`.
  void releaseAll() {
    List.copyOf(sent.keySet()).forEach(this::release);
  }

  void pinned(NodeId peer, LuaScript script) {
    received.computeIfAbsent(peer, _ -> new HashMap<>()).put(script.name(), script);
  }

  void released(NodeId peer) {
    received.remove(peer);
  }

  /// Returns a peer's job with the scripts that it has sent.
  RedisPeerMessage.Run pin(NodeId peer, RedisPeerMessage.Run run) {
    Map<String, LuaScript> known = received.get(peer);
    return known == null ? run : run.withJob(LuaScriptCommands.pin(run.job(), known::get));
  }

  void broken(NodeId peer) {
    sent.remove(peer);
    received.remove(peer);
  }
}
