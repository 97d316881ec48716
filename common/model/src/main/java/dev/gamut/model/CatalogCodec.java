package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.model.internal.TableHistory;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/// Encodes a [Catalog] for the store and the wire, in the lowest format that can represent it. A
/// field without a type is a varint, `x*` is a count followed by that many `x`, and a number in
/// parentheses is the first format that has the field.
///
///     catalog   format u8 · cluster u64 × 2 · cluster version u8 (12) · instance ID i64 (12)
///               · version · member* · table* · Flag* (3) · user* (7) · dropped table* (9)
///               · pending (10) · pending replicas are tracked u8 (11) · backups (11)
///               · history (12) · next table · next partition · next origin · next client
///               · next node (8)
///     member    node · address text · HTTP address text · site text (6)
///               · state u8 (8): 0 active, 1 joining, 2 draining, 3 lost
///     table     ID · TableSpec, with the TTL (2) · IndexSpec* (2) · PartitionDescriptor*
///               · degradation and default level (3) · (option text · value text)* (5)
///     user      name text · SHA-256 of the token bytes · (table text · privilege u8)* · changed ms
///     pending   (node · lowest pending origin)*
///     backups   has schedule u8 · schedule · set at ms · status · track changes u8
///     schedule  ID i64 · location text · interval ms · retention ms · continuous u8
///               · key file text
///     status    node text · opened u8 · last backup ms · last restore point ms · gap start ms
///               · gap end ms · error text
///     history   (table · generation · lock version · lock duration ms)*
///               · (kind u8 · time ms · table · previous name text · previous TTL ms)*
///               · time of the last drop or rename that was discarded early
///
/// Privileges are 0 read, 1 write and 2 admin. History events are 0 altered, 1 renamed and 2
/// dropped. Format 4 adds single-leader tables, whose split points are followed by `mode u8 · sync
/// replicas u8 · continues u8`, with mode 0 for async, 1 for semi-sync and 2 for sync. Format 6
/// adds the conflict policies 2 (counter) and 3 (add-wins). New table options need no new format.
///
/// The catalog that is sent to clients omits the users, dropped tables, pending replicas and backup
/// state. It has format 12 only if the request specifies that format in its `use` field.
final class CatalogCodec {
  private CatalogCodec() {}

  /// The first that has a place for all of it.
  static int format(Catalog catalog) {
    if (catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return Catalog.FORMAT_CLUSTER_VERSION;
    }
    if (!catalog.backups().equals(BackupState.NONE)) {
      return Catalog.FORMAT_BACKUPS;
    }
    if (catalog.pending().isTracked()) {
      return Catalog.FORMAT_PENDING;
    }
    if (!catalog.dropped().isEmpty()) {
      return Catalog.FORMAT_DROPPED;
    }
    if (catalog.hasOtherMembers()
        || catalog.members().stream().anyMatch(member -> member.state() != Member.State.ACTIVE)
        || catalog.tables().values().stream().anyMatch(Table::hasOrderedMoves)) {
      return Catalog.FORMAT_MEMBERS;
    }
    if (!catalog.users().isEmpty()) {
      return Catalog.FORMAT_USERS;
    }
    if (catalog.members().stream().anyMatch(member -> !member.site().isEmpty())) {
      return Catalog.FORMAT_SITES;
    }
    int ofFlags = catalog.flags().isEmpty() ? Catalog.FORMAT : Catalog.FORMAT_FLAGS;
    return catalog.tables().values().stream().mapToInt(Table::format).reduce(ofFlags, Math::max);
  }

  static Bytes encode(Catalog catalog) {
    Catalog.Counters counters = catalog.counters();
    UUID cluster = catalog.cluster();
    ByteWriter out = new ByteWriter(1024);
    int format = format(catalog);
    out.u8(format);
    out.i64(cluster.getMostSignificantBits()).i64(cluster.getLeastSignificantBits());
    if (format >= Catalog.FORMAT_CLUSTER_VERSION) {
      catalog.clusterVersion().write(out);
      out.i64(catalog.instance());
    }
    out.varint(catalog.version()).list(catalog.members(), member -> member.write(out, format));
    out.list(catalog.tables().values(), table -> table.write(out, format));
    if (format >= Catalog.FORMAT_FLAGS) {
      out.list(catalog.flags().values(), flag -> flag.write(out));
    }
    if (format >= Catalog.FORMAT_USERS) {
      out.list(catalog.users().values(), user -> user.write(out));
    }
    if (format >= Catalog.FORMAT_DROPPED) {
      out.list(catalog.dropped(), table -> table.write(out, format));
    }
    if (format >= Catalog.FORMAT_PENDING) {
      catalog.pending().write(out);
    }
    if (format >= Catalog.FORMAT_BACKUPS) {
      catalog.backups().write(out.bool(catalog.pending().isTracked()));
    }
    if (format >= Catalog.FORMAT_CLUSTER_VERSION) {
      catalog.history().write(out);
    }
    out.varint(counters.table()).varint(counters.partition());
    out.varint(counters.origin()).varint(counters.client());
    return format >= Catalog.FORMAT_MEMBERS ? out.varint(counters.node()).take() : out.take();
  }

  static Catalog decode(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    int format = in.u8();
    if (format < Catalog.FORMAT || format > Catalog.LAST_FORMAT) {
      throw new MalformedException("unsupported catalog format " + format);
    }
    UUID id = new UUID(in.i64(), in.i64());
    ClusterIdentity cluster =
        format >= Catalog.FORMAT_CLUSTER_VERSION
            ? new ClusterIdentity(id, ClusterVersion.read(in), in.i64())
            : new ClusterIdentity(id, ClusterVersion.V0_5, 0);
    long version = in.varint();
    List<Member> members = in.list(3, each -> Member.read(each, format));
    TreeMap<String, Table> tables = new TreeMap<>();
    in.list(8, each -> Table.read(each, format)).forEach(table -> tables.put(table.name(), table));
    TreeMap<String, Flag> flags = new TreeMap<>();
    int flagCount = format >= Catalog.FORMAT_FLAGS ? in.count(4) : 0;
    in.repeated(flagCount, Flag::read).forEach(flag -> flags.put(flag.name(), flag));
    TreeMap<String, User> users = new TreeMap<>();
    int userCount = format >= Catalog.FORMAT_USERS ? in.count(4) : 0;
    in.repeated(userCount, User::read).forEach(user -> users.put(user.name(), user));
    TreeMap<TableId, Table> dropped = new TreeMap<>();
    int droppedCount = format >= Catalog.FORMAT_DROPPED ? in.count(8) : 0;
    in.repeated(droppedCount, each -> Table.read(each, format))
        .forEach(table -> dropped.put(table.id(), table));
    PendingReplicas pending =
        format >= Catalog.FORMAT_PENDING ? PendingReplicas.read(in) : PendingReplicas.UNTRACKED;
    BackupState backups = BackupState.NONE;
    if (format >= Catalog.FORMAT_BACKUPS) {
      pending = in.bool() ? pending : PendingReplicas.UNTRACKED;
      backups = BackupState.read(in);
    }
    TableHistory history =
        format >= Catalog.FORMAT_CLUSTER_VERSION ? TableHistory.read(in) : TableHistory.EMPTY;
    Catalog.Counters counters =
        new Catalog.Counters(
            in.natural(),
            in.varint(),
            in.varint(),
            in.varint(),
            format >= Catalog.FORMAT_MEMBERS ? in.natural() : 0);
    in.finish();
    return new Catalog(
        cluster, version, members, tables, dropped, flags, users, counters, pending, backups,
        history);
  }
}
