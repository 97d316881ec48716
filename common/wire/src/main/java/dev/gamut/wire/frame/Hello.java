package dev.gamut.wire.frame;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.wire.FrameSendTime;
import java.util.UUID;

/// The first frame of a connection, which identifies the dialer and the node that it intends to
/// reach. Payload, format 1:
///
///     offset 0   magic           u64   "GAMUT/FR" read little-endian
///            8   versionMin      u16
///           10   versionMax      u16
///           12   role            u8    1 peer, 2 client, 3 to 5 relayed: see ConnectionRole
///           13   cluster         u64 × 2   high half first; zeros: any (clients only)
///           29   node            u32   who dialled; 0 for a client
///           33   incarnation     u64   of the node's process; 0 for a client
///           41   target          u32   the node that is meant; 0 for any (clients only)
///           45   payloadSizeMax  u32   what the dialler accepts in a frame
///           49   software        text  for logs, at most 100 bytes
///            …   options         bytes see HandshakeOptions
///
/// @param cluster the intended cluster; [#ANY_CLUSTER] if a client does not know it
/// @param node the number of the dialing node; 0 for a client
/// @param incarnation chosen at random each time a node's process starts, to distinguish two
///     processes that claim to be the same node; 0 for a client
/// @param target the number of the intended node; 0 if a client accepts any
/// @param payloadSizeMax the largest payload that the dialer accepts
/// @param membership the members of the cluster, according to the dialing node
/// @param token the token of the client's user; empty for none. Sent only over encrypted
///     connections
/// @param instance the instance id of the intended cluster; 0 if the dialer does not know it
public record Hello(
    ProtocolVersionRange versions,
    ConnectionRole role,
    UUID cluster,
    int node,
    long incarnation,
    int target,
    int payloadSizeMax,
    String software,
    ClusterMembership membership,
    String token,
    long instance) {
  public static final UUID ANY_CLUSTER = new UUID(0, 0);

  /// The size limit of a handshake frame, and thus of any frame from an unidentified peer.
  public static final int HANDSHAKE_SIZE_MAX = 1024;

  /// How long either end waits for a handshake. With TLS and a relay, it takes five round trips.
  public static final long HANDSHAKE_NANOS_MAX = 10_000_000_000L;

  static final long MAGIC = 0x52462f54554d4147L;
  private static final int SOFTWARE_SIZE_MAX = 100;

  public Hello {
    boolean peer = role == ConnectionRole.PEER;
    Invariant.require(!peer || !cluster.equals(ANY_CLUSTER), "a peer without a cluster");
    Invariant.require(peer ? node > 0 : node == 0, "node %d as %s", node, role);
    Invariant.require(peer ? target > 0 : target >= 0, "target %d of %s", target, role);
    Invariant.require(payloadSizeMax > 0, "payload limit not positive: %d", payloadSizeMax);
  }

  /// Creates the hello of a client, or of a node that does not report the cluster's members.
  public Hello(
      ProtocolVersionRange versions,
      ConnectionRole role,
      UUID cluster,
      int node,
      long incarnation,
      int target,
      int payloadSizeMax,
      String software) {
    this(
        versions,
        role,
        cluster,
        node,
        incarnation,
        target,
        payloadSizeMax,
        software,
        ClusterMembership.UNKNOWN,
        "",
        0);
  }

  /// Returns a copy that authenticates a user with the given token.
  public Hello withToken(String token) {
    return with(token, instance);
  }

  /// Returns a copy that only the given instance of the cluster accepts.
  public Hello withInstance(long instance) {
    return with(token, instance);
  }

  private Hello with(String token, long instance) {
    return new Hello(
        versions,
        role,
        cluster,
        node,
        incarnation,
        target,
        payloadSizeMax,
        software,
        membership,
        token,
        instance);
  }

  public Bytes encode() {
    HandshakeOptions options =
        new HandshakeOptions(FrameSendTime.UNKNOWN, membership, token, instance, 0);
    ByteWriter out = new ByteWriter(128).i64(MAGIC);
    versions.write(out);
    out.u8(role.code());
    writeCluster(cluster, out);
    out.i32(node).i64(incarnation).i32(target).i32(payloadSizeMax);
    return out.bytes(softwareName(software)).bytes(options.encode()).take();
  }

  public static Hello decode(Bytes payload) throws MalformedException {
    ByteReader in = new ByteReader(payload);
    if (in.i64() != MAGIC) {
      throw new MalformedException("not a Gamut client or node: wrong magic number");
    }
    ProtocolVersionRange versions = ProtocolVersionRange.read(in);
    ConnectionRole role = ConnectionRole.of(in.u8());
    UUID cluster = readCluster(in);
    int node = in.i32();
    long incarnation = in.i64();
    int target = in.i32();
    int payloadSizeMax = in.i32();
    String software = readSoftware(in);
    HandshakeOptions options = HandshakeOptions.decode(in.bytes());
    in.finish();
    try {
      return new Hello(
          versions,
          role,
          cluster,
          node,
          incarnation,
          target,
          payloadSizeMax,
          software,
          options.membership(),
          options.token(),
          options.instance());
    } catch (IllegalArgumentException e) {
      throw new MalformedException("inconsistent handshake: " + e.getMessage(), e);
    }
  }

  /// Returns a description that omits the token.
  @Override
  public String toString() {
    return Text.format("%s n%d to n%d of %s (%s)", role, node, target, cluster, software);
  }

  static void writeCluster(UUID cluster, ByteWriter out) {
    out.i64(cluster.getMostSignificantBits()).i64(cluster.getLeastSignificantBits());
  }

  static UUID readCluster(ByteReader in) throws MalformedException {
    long high = in.i64();
    return new UUID(high, in.i64());
  }

  /// Encodes a software name, or a placeholder if the name exceeds the receiver's limit.
  static Bytes softwareName(String software) {
    Bytes name = Bytes.utf8(software);
    return name.length() <= SOFTWARE_SIZE_MAX ? name : Bytes.utf8("(name too long)");
  }

  static String readSoftware(ByteReader in) throws MalformedException {
    String software = in.text();
    int size = Bytes.utf8(software).length();
    if (size > SOFTWARE_SIZE_MAX) {
      throw new MalformedException("software name too long: " + size);
    }
    return software;
  }

  /// The role in which the dialer opens a connection.
  public enum ConnectionRole {
    /// Another node of the cluster.
    PEER(1),
    /// A client that sends requests.
    CLIENT(2),
    /// A node that relays the connection of an anonymous client, or of the user in the token.
    /// Relaying has its own roles because an earlier release would ignore an option, and give the
    /// client the privileges of the relay.
    RELAYED_CLIENT(3),
    /// A node that relays a connection with the administrator's certificate.
    RELAYED_ADMINISTRATOR(4),
    /// A node that relays a connection with a node's certificate.
    RELAYED_NODE(5);

    private final int code;

    ConnectionRole(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static ConnectionRole of(int code) throws MalformedException {
      return switch (code) {
        case 1 -> PEER;
        case 2 -> CLIENT;
        case 3 -> RELAYED_CLIENT;
        case 4 -> RELAYED_ADMINISTRATOR;
        case 5 -> RELAYED_NODE;
        default -> throw new MalformedException("unknown role: " + code);
      };
    }
  }
}
