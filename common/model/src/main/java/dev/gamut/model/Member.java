package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A node of the cluster and its addresses.
///
/// @param address the `host:port` of the binary protocol, used by clients and other nodes
/// @param httpAddress the `host:port` for gRPC, HTTP and metrics; empty if there is none
/// @param site the region or data center, within which latency is low; empty if not configured
public record Member(NodeId id, String address, String httpAddress, String site, State state) {
  /// The membership state that an operator has requested for a node.
  public enum State {
    /// The node retains its replicas and can be assigned more.
    ACTIVE,

    /// The node receives replicas from other nodes until it has its share.
    JOINING,

    /// The node retains its replicas until they have moved to other nodes, and is assigned no more.
    DRAINING,

    /// The node and its data are permanently lost. The cluster does not wait for it, and rebuilds
    /// its replicas on other nodes.
    LOST;

    public String label() {
      return Text.label(this);
    }
  }

  /// Creates an active member.
  public Member(NodeId id, String address, String httpAddress, String site) {
    this(id, address, httpAddress, site, State.ACTIVE);
  }

  /// Creates an active member without a site.
  public Member(NodeId id, String address, String httpAddress) {
    this(id, address, httpAddress, "");
  }

  /// Returns whether replicas can be assigned to this node.
  public boolean takesReplicas() {
    return state == State.ACTIVE || state == State.JOINING;
  }

  public Member with(State changed) {
    return new Member(id, address, httpAddress, site, changed);
  }

  /// Returns the nodes of each site, sorted by site name. Nodes without a site form one group.
  public static SortedMap<String, List<NodeId>> sites(Collection<Member> members) {
    SortedMap<String, List<NodeId>> sites = new TreeMap<>();
    for (Member member : members) {
      sites.computeIfAbsent(member.site(), unused -> new ArrayList<>()).add(member.id());
    }
    return sites;
  }

  void write(ByteWriter out, int format) {
    out.varint(id.value()).text(address).text(httpAddress);
    if (format >= Catalog.FORMAT_SITES) {
      out.text(site);
    }
    if (format >= Catalog.FORMAT_MEMBERS) {
      out.u8(state.ordinal());
    }
  }

  static Member read(ByteReader in, int format) throws MalformedException {
    boolean hasSite = format >= Catalog.FORMAT_SITES;
    return new Member(
        nodeId(in),
        in.text(),
        in.text(),
        hasSite ? in.text() : "",
        format >= Catalog.FORMAT_MEMBERS
            ? in.constant("state of a node", State.values())
            : State.ACTIVE);
  }

  static NodeId nodeId(ByteReader in) throws MalformedException {
    long value = in.varint();
    if (value <= 0 || value > Integer.MAX_VALUE) {
      throw new MalformedException("node id out of range: " + value);
    }
    return new NodeId((int) value);
  }
}
