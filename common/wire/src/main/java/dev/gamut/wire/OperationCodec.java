package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Condition;
import dev.gamut.model.Degradation;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.Member;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.wire.CatalogChange.SetUser;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Encodes an [Operation] as its number (u8) followed by its fields. The numbers are part of the
/// wire format and of the logs, so a new operation takes the next unused one. `OperationsPageTest`
/// checks that every number is listed here.
///
/// A field without a type is a varint, a class name stands for that class's encoding, `key` is an
/// encoded key as bytes, and `limits` is `maximum count · maximum size`. `x?` is u8 0, or u8 1
/// followed by `x`. `x*` is a count followed by that many `x`.
///
///     1   get                     key
///     2   put                     key · Condition · Value
///     3   delete                  key · Condition
///     4   scan                    first key · end key? · prefix bytes · limits; 2^30 added to a
///                                 size of up to 1 MiB allows the node to return empty values
///     5   create table            TableSpec.write; only the basic options
///     6   drop table              name text
///     7   grant client ID         lifetime ms
///     8   read local catalog      known version
///     9   read node status
///     10  pre-split table         table · (split point bytes*)?
///     11  read conflict log       partition · key? · exclusive upper record number · limits
///     12  start replica move      partition · source node · target node · lost u8
///     13  advance or cancel move  partition · completed stage · cancel u8
///     14  start rebuild           partition · node · origin · forced u8
///     15  finish rebuild          partition · epoch · node
///     16  read latest catalog     known version
///     17  create table            TableSpec.writeAll
///     18  create local index      table text · IndexSpec
///     19  drop index              table text · index text
///     20  query local index       index · first entry bytes · end entry bytes? · page start bytes
///                                 · limits
///     21  set degradation         table text · Degradation
///     22  set flag                Flag
///     23  remove flag             name text
///     24  set default level       table text · Level
///     25  lock request            LockRequest
///     26  choose leader           partition · node; sent to every replica. The chosen node rejects
///                                 it as recovering until it leads, and the client retries
///     27  alter table             table text · TableAlteration
///     28  create table            TableSpec.writeWithSettings
///     29  update document         key · Condition · DocumentChange · maximum size
///     30  transaction step        TransactionRequest
///     31  announce node           node · address text · HTTP address text · site text
///     32  add or change user      new u8 · User; an existing user keeps its token if none is given
///     33  remove user             name text
///     34  read catalog and users  known version; −1 adds the token hashes, and −2 returns the
///                                 backup state instead of the users
///     35  add node                node · address text · HTTP address text · site text
///     36  set node state          node · state u8: 1 joining, 2 draining, 3 lost
///     37  remove node             node
///     38  finish join             node
///     39  replace token           User
///     40  add or remove replica   partition · node
///     41  read change feed        position bytes · limits · wait ms. A request for the current
///                                 position with limits of 1 waits for a cutover, and returns a
///                                 frontier with its gaps
///     42  set feed retention      retention ms
///     43  create global index     table text · IndexSpec
///     44  grant or revoke         user text · grant u8 · (table text · privilege u8)*
///     45  forget dropped table    table
///     46  snapshot step           snapshot u64 · SnapshotStep u8
///     47  read view               partition · view u64 · first key · limits
///     48  close view              partition · view u64
///     49  raise ID counters       next table · next origin · next client
///     50  start migration         TableSpec.writeWithSettings
///     51  advance migration       table · MigrationStep u8 · attempt or argument
///     52  migration request       MigrationRequest; sent only by nodes, backups and restores
///     53  scan stored items       first key · limits
///     54  scoped snapshot step    snapshot u64 · SnapshotStep u8 · partition*, at least one; the
///                                 envelope's epoch is ignored
///     55  scan one replica        first key · limits · flags u8. With flag 1, the replica first
///                                 spends up to half of the remaining time completing conditional
///                                 writes. Flag 2 requests item format 3; without it, the replica
///                                 subtracts its resets from counters and omits markers
///     56  rename table            name text · new name text
///     57  restore step 1 to 6     RestoreStep
///     58  put with expiration     expiration ms · the fields of 2. The stored TTL is that time
///                                 minus the write's timestamp
///     59  accept replicas         node · origin
///     60  record changed keys     retention ms
///     61  read changes of view    partition · view u64 · position bytes · first key · limits
///     62  list changed keys       position bytes · limits · settle u8
///     63  read from one replica   the fields of 55 · key*
///     64  change backup state     0 (remove schedule) | 1 · BackupSchedule | 2 · track changes u8
///                                 | 3 · schedule ID u64 · BackupStatus
///     65  restore step 7 to 9     RestoreStep
///     66  raise cluster version   instance ID i64 · version u8
///     67  prepare name change     lock duration ms, or 0 · operation 6, 56, 57 or 65
///     68  step after change of W  catalog version · (0 · partition · epoch, if synchronized
///                                 | 1 · table text, to force it)
///     69  find former write       name text · current table · operation ID · catalog version
///                                 · first attempt u8
///     70  report write numbers    departure · node · u8: 0 more, 1 last, 2 lost · SequenceWindow
///     71  find latest write       partition · key
///     72  extended write          Returning u8 · Filter? · operation 2, 3, 29 or 58
///     73  selective scan          Selection · the fields of 4
///     74  selective query         Selection · the fields of 20
///     75  create synchronous index  table text · IndexSpec · unique u8
///     76  set index state         index table · SynchronousIndex.State u8
///     77  record new values       retention ms
///
/// Only nodes send 53, 59 and 60, and only the catalog leader proposes 38, 45 and 66. Catalog
/// changes above 64 require cluster version 1.
final class OperationCodec {
  private static final String WHEN_OVERLOADED = "whenOverloaded";
  private static final String DEFAULT_LEVEL = "defaultLevel";

  /// The bit in a scan's encoded size limit that marks a keys-only scan. Nodes of earlier releases
  /// see only a very large limit, which they cap, and so ignore the flag.
  private static final int KEYS_ONLY = 1 << 30;

  // The flags of a replica scan.
  private static final int SETTLES = 1;
  private static final int WITH_MARKERS = 2;

  private OperationCodec() {}

  static void write(Operation operation, ByteWriter out) {
    switch (operation) {
      case Operation.Get(Bytes encodedKey) -> out.u8(1).bytes(encodedKey);
      case Operation.Put put -> writePut(put, out);
      case Operation.Delete of -> of.condition().write(out.u8(3).bytes(of.encodedKey()));
      case Operation.Update update -> writeUpdate(update, out.u8(29));
      case ExtendedWrite write -> write.writeTo(out);
      case Operation.Scan scan -> writeScan(scan, out);
      case Operation.Query query -> writeQuery(query, out);
      case Operation.ReadChanges changes -> writeChanges(changes, out.u8(41));
      case Operation.KeepChanges of ->
          out.u8(of.isKeysOnly() ? 60 : of.omitsOldValues() ? 77 : 42).varint(of.forMillis());
      case FindFormerWrite of -> of.writeTo(out);
      case FindLatestWrite of -> of.writeTo(out);
      case ReadViewChanges of -> of.writeFields(out.u8(ReadViewChanges.NUMBER));
      case ReadChangedKeys of -> of.writeFields(out.u8(ReadChangedKeys.NUMBER));
      case BackupChange of -> of.writeFields(out.u8(BackupChange.NUMBER));
      case Operation.SnapshotOperation snapshot -> writeSnapshot(snapshot, out);
      case Operation.ReadView view -> writeView(view, out.u8(47));
      case Operation.ScanReplica scan -> writeReplicaScan(scan, out);
      case Operation.CloseView of -> out.u8(48).varint(of.partition().value()).i64(of.view());
      case CatalogChange.CreateTable(TableSpec spec) -> writeCreate(spec, out);
      case CatalogChange.CreateIndex of -> of.writeTo(out);
      case CatalogChange.CreateSynchronousIndex of -> of.writeTo(out);
      case CatalogChange.SetIndexState of -> of.writeTo(out);
      case CatalogChange.DropIndex of -> out.u8(19).text(of.table()).text(of.index());
      case CatalogChange.DropTable(String name) -> out.u8(6).text(name);
      case CatalogChange.CountFrom of -> writeNumbers(of, out.u8(49));
      case CatalogChange.ForgetTable(TableId table) -> out.u8(45).varint(table.value());
      case CatalogChange.AlterTable alter -> writeAlteration(alter, out);
      case CatalogChange.MigrateTable(TableSpec wanted) -> wanted.writeWithSettings(out.u8(50));
      case CatalogChange.AdvanceMigration step -> writeStep(step, out.u8(51));
      case Operation.MigrationOperation(MigrationRequest request) -> request.write(out.u8(52));
      case Operation.ScanStored scan -> writeStored(scan, out.u8(53));
      case CatalogChange.RenameTable(String from, String to) -> out.u8(56).text(from).text(to);
      case CatalogChange.PrepareNameChange of -> of.writeTo(out);
      case CatalogChange.ReportSequences of -> of.writeTo(out);
      case CatalogChange.QuorumStep of -> of.writeTo(out);
      case CatalogChange.OfRestore(RestoreStep step) -> step.write(out.u8(step.operation()));
      case CatalogChange.SetFlag(Flag flag) -> flag.write(out.u8(22));
      case CatalogChange.RemoveFlag(String flag) -> out.u8(23).text(flag);
      case SetUser set -> writeUser(set, out);
      case CatalogChange.ChangeRights change -> writeRights(change, out.u8(44));
      case CatalogChange.RemoveUser(String user) -> out.u8(33).text(user);
      case CatalogChange.GrantClient(long lifetimeMillis) -> out.u8(7).varint(lifetimeMillis);
      case Operation.GetCatalog(long knownVersion) -> out.u8(8).varint(knownVersion);
      case Operation.GetStatus() -> out.u8(9);
      case CatalogChange.PreSplitTable split -> writePreSplit(split, out.u8(10));
      case Operation.GetConflicts conflicts -> writeConflicts(conflicts, out.u8(11));
      case CatalogChange.MoveReplica move -> writeMove(move, out.u8(12));
      case CatalogChange.ResizePartition of -> writeReplica(of.partition(), of.node(), out.u8(40));
      case CatalogChange.AdvanceMove step -> writeAdvance(step, out.u8(13));
      case CatalogChange.RebuildReplica of -> writeRebuild(of, out.u8(14));
      case CatalogChange.Rebuilt of -> writeRebuilt(of, out.u8(15));
      case CatalogChange.AnnounceMember(Member member) -> writeMember(member, out.u8(31));
      case CatalogChange.AcceptReplicas of -> writeAcceptance(of, out.u8(59));
      case CatalogChange.RaiseClusterVersion of -> of.writeTo(out);
      case CatalogChange.MemberChange change -> writeMembers(change, out);
      case Operation.NewestCatalog of -> out.u8(of.withUsers() ? 34 : 16).varint(of.knownVersion());
      case Operation.OfLocks(LockRequest request) -> request.write(out.u8(25));
      case Operation.OfTransaction of -> of.request().write(out.u8(Operation.OfTransaction.NUMBER));
      case Operation.ChooseLeader of -> writeReplica(of.partition(), of.leader(), out.u8(26));
    }
  }

  private static void writeRebuild(CatalogChange.RebuildReplica of, ByteWriter out) {
    out.varint(of.partition().value()).varint(of.node().value());
    out.varint(of.origin()).bool(of.forced());
  }

  private static void writeMember(Member member, ByteWriter out) {
    out.varint(member.id().value())
        .text(member.address())
        .text(member.httpAddress())
        .text(member.site());
  }

  private static void writeCreate(TableSpec spec, ByteWriter out) {
    if (spec.isOfFirstFormat()) {
      spec.write(out.u8(5));
    } else if (spec.hasSettings()) {
      spec.writeWithSettings(out.u8(28));
    } else {
      spec.writeAll(out.u8(17));
    }
  }

  private static void writePut(Operation.Put put, ByteWriter out) {
    if (put.expiresAtMillis() == 0) {
      out.u8(2);
    } else {
      out.u8(Operation.Put.EXPIRING_NUMBER).varint(put.expiresAtMillis());
    }
    put.condition().write(out.bytes(put.encodedKey()));
    put.value().write(out);
  }

  private static Operation readExpiringPut(ByteReader in) throws MalformedException {
    long expiresAtMillis = in.varint();
    if (expiresAtMillis <= 0) {
      throw new MalformedException("invalid expiration time: " + expiresAtMillis);
    }
    return new Operation.Put(in.bytes(), Condition.read(in), Value.read(in), expiresAtMillis);
  }

  private static void writeStep(CatalogChange.AdvanceMigration of, ByteWriter out) {
    out.varint(of.original().value()).u8(of.step().ordinal()).varint(of.attempt());
  }

  private static void writeStored(Operation.ScanStored scan, ByteWriter out) {
    out.bytes(scan.from()).varint(scan.countMax()).varint(scan.sizeMax());
  }

  private static void writeMove(CatalogChange.MoveReplica move, ByteWriter out) {
    out.varint(move.partition().value()).varint(move.from().value()).varint(move.to().value());
    out.bool(move.lost());
  }

  private static void writeAdvance(CatalogChange.AdvanceMove step, ByteWriter out) {
    out.varint(step.partition().value()).varint(step.stage()).bool(step.back());
  }

  private static void writeUpdate(Operation.Update update, ByteWriter out) {
    update.condition().write(out.bytes(update.encodedKey()));
    update.change().write(out);
    out.varint(update.sizeMax());
  }

  private static void writeRights(CatalogChange.ChangeRights change, ByteWriter out) {
    User.writeRights(change.rights(), out.text(change.user()).bool(change.isGrant()));
  }

  private static void writeChanges(Operation.ReadChanges of, ByteWriter out) {
    out.bytes(of.after()).varint(of.countMax()).varint(of.sizeMax()).varint(of.waitMillis());
  }

  private static void writeReplica(PartitionId partition, NodeId node, ByteWriter out) {
    out.varint(partition.value()).varint(node.value());
  }

  private static void writeRebuilt(CatalogChange.Rebuilt of, ByteWriter out) {
    out.varint(of.partition().value()).varint(of.epoch()).varint(of.node().value());
  }

  private static void writeAcceptance(CatalogChange.AcceptReplicas of, ByteWriter out) {
    out.varint(of.node().value()).varint(of.belowOrigin());
  }

  private static void writeNumbers(CatalogChange.CountFrom of, ByteWriter out) {
    out.varint(of.nextTable()).varint(of.nextOrigin()).varint(of.nextClient());
  }

  private static void writeMembers(CatalogChange.MemberChange change, ByteWriter out) {
    switch (change) {
      case CatalogChange.AddMember(NodeId node, String address, String http, String site) ->
          out.u8(35).varint(node.value()).text(address).text(http).text(site);
      case CatalogChange.SetMemberState(NodeId node, Member.State state) ->
          out.u8(36).varint(node.value()).u8(state.ordinal());
      case CatalogChange.RemoveMember(NodeId node) -> out.u8(37).varint(node.value());
      case CatalogChange.MemberJoined(NodeId node) -> out.u8(38).varint(node.value());
    }
  }

  /// Encodes a table alteration. A change of only the overload behavior, or only the default
  /// consistency level, uses a separate operation number that earlier releases also understand.
  private static void writeAlteration(CatalogChange.AlterTable alter, ByteWriter out) {
    SortedMap<String, String> options = alter.change().options();
    String only = options.size() == 1 ? options.firstKey() : "";
    String value = options.getOrDefault(only, "");
    switch (only) {
      case WHEN_OVERLOADED -> Degradation.parse(value).write(out.u8(21).text(alter.table()));
      case DEFAULT_LEVEL -> Level.parse(value).write(out.u8(24).text(alter.table()));
      default -> alter.change().write(out.u8(27).text(alter.table()));
    }
  }

  private static Operation alteration(String table, String option, Object value)
      throws MalformedException {
    try {
      return new CatalogChange.AlterTable(table, TableAlteration.parse(Map.of(option, value)));
    } catch (IllegalArgumentException e) {
      throw new MalformedException("invalid option: " + e.getMessage(), e);
    }
  }

  /// Encodes the creation or change of a user. A change of only the user's token uses a separate
  /// operation number, which some earlier releases do not understand.
  private static void writeUser(SetUser set, ByteWriter out) {
    if (set.part() == SetUser.Part.TOKEN) {
      set.user().write(out.u8(39));
    } else {
      set.user().write(out.u8(32).bool(set.part() == SetUser.Part.NEW));
    }
  }

  private static SetUser readUser(ByteReader in) throws MalformedException {
    boolean isNew = in.bool();
    User user = User.read(in);
    SetUser.Part changed =
        user.digest().isEmpty() ? SetUser.Part.RIGHTS : SetUser.Part.TOKEN_AND_RIGHTS;
    return new SetUser(user, isNew ? SetUser.Part.NEW : changed);
  }

  private static void writePreSplit(CatalogChange.PreSplitTable split, ByteWriter out) {
    List<Bytes> splitAt = split.splitAt();
    out.varint(split.id().value()).bool(splitAt != null);
    if (splitAt != null) {
      out.varint(splitAt.size());
      splitAt.forEach(out::bytes);
    }
  }

  private static void writeConflicts(Operation.GetConflicts of, ByteWriter out) {
    Bytes encodedKey = of.encodedKey();
    out.varint(of.partition().value()).bool(encodedKey != null);
    if (encodedKey != null) {
      out.bytes(encodedKey);
    }
    out.varint(of.below()).varint(of.countMax()).varint(of.sizeMax());
  }

  private static void writeQuery(Operation.Query query, ByteWriter out) {
    query.selection().writeHeader(out, 20, Operation.Query.SELECTIVE_NUMBER);
    writeEnd(query.to(), out.varint(query.index()).bytes(query.from()));
    out.bytes(query.start()).varint(query.countMax()).varint(query.sizeMax());
  }

  private static void writeScan(Operation.Scan scan, ByteWriter out) {
    scan.selection().writeHeader(out, 4, Operation.Scan.SELECTIVE_NUMBER);
    writeEnd(scan.to(), out.bytes(scan.from()));
    out.bytes(scan.prefix()).varint(scan.countMax());
    out.varint(scan.sizeMax() | (scan.keysOnly() ? KEYS_ONLY : 0));
  }

  private static void writeEnd(@Nullable Bytes to, ByteWriter out) {
    out.bool(to != null);
    if (to != null) {
      out.bytes(to);
    }
  }

  static Operation read(ByteReader in) throws MalformedException {
    return read(in.u8(), in);
  }

  /// Reads the write of a transaction step. A nested transaction is rejected before it is decoded.
  static Operation.Write readWrite(ByteReader in) throws MalformedException {
    int kind = in.u8();
    if (kind != Operation.OfTransaction.NUMBER && read(kind, in) instanceof Operation.Write write) {
      return write;
    }
    throw new MalformedException("a transaction step does not write an item");
  }

  static Operation read(int kind, ByteReader in) throws MalformedException {
    return switch (kind) {
      case 1 -> new Operation.Get(in.bytes());
      case 2 -> new Operation.Put(in.bytes(), Condition.read(in), Value.read(in));
      case 3 -> new Operation.Delete(in.bytes(), Condition.read(in));
      case 4 -> readScan(Selection.ALL, in);
      case Operation.Scan.SELECTIVE_NUMBER -> readScan(Selection.read(in), in);
      case 5 -> new CatalogChange.CreateTable(TableSpec.read(in));
      case 6 -> new CatalogChange.DropTable(in.text());
      case 7 -> new CatalogChange.GrantClient(in.varint());
      case 8 -> new Operation.GetCatalog(in.varint());
      case 9 -> new Operation.GetStatus();
      case 10 -> readPreSplit(in);
      case 11 -> readConflicts(in);
      case 12 ->
          new CatalogChange.MoveReplica(readPartition(in), readNode(in), readNode(in), in.bool());
      case 13 -> new CatalogChange.AdvanceMove(readPartition(in), in.varint(), in.bool());
      case 14 ->
          new CatalogChange.RebuildReplica(readPartition(in), readNode(in), in.varint(), in.bool());
      case 15 -> new CatalogChange.Rebuilt(readPartition(in), in.varint(), readNode(in));
      case 16 -> new Operation.NewestCatalog(in.varint());
      case 17 -> new CatalogChange.CreateTable(TableSpec.readAll(in));
      case 18 -> createIndex(in, IndexSpec.Scope.LOCAL);
      case 19 -> new CatalogChange.DropIndex(in.text(), in.text());
      case 20 -> readQuery(Selection.ALL, in);
      case Operation.Query.SELECTIVE_NUMBER -> readQuery(Selection.read(in), in);
      case 21 -> alteration(in.text(), WHEN_OVERLOADED, Degradation.read(in));
      case 22 -> new CatalogChange.SetFlag(Flag.read(in));
      case 23 -> new CatalogChange.RemoveFlag(in.text());
      case 24 -> alteration(in.text(), DEFAULT_LEVEL, Level.read(in));
      case 25 -> new Operation.OfLocks(LockRequest.read(in));
      case 26 -> new Operation.ChooseLeader(readPartition(in), readNode(in));
      case 27 -> new CatalogChange.AlterTable(in.text(), TableAlteration.read(in));
      case 28 -> new CatalogChange.CreateTable(TableSpec.readWithSettings(in));
      case 29 ->
          new Operation.Update(
              in.bytes(), Condition.read(in), DocumentChange.read(in), in.natural());
      case Operation.OfTransaction.NUMBER ->
          new Operation.OfTransaction(TransactionRequest.read(in));
      case 31 ->
          new CatalogChange.AnnounceMember(
              new Member(readNode(in), in.text(), in.text(), in.text()));
      case 32 -> readUser(in);
      case 33 -> new CatalogChange.RemoveUser(in.text());
      case 34 -> new Operation.NewestCatalog(in.varint(), true);
      case 35 -> new CatalogChange.AddMember(readNode(in), in.text(), in.text(), in.text());
      case 36 ->
          new CatalogChange.SetMemberState(
              readNode(in), in.constant("state of a node", Member.State.values()));
      case 37 -> new CatalogChange.RemoveMember(readNode(in));
      case 38 -> new CatalogChange.MemberJoined(readNode(in));
      case 39 -> {
        User user = User.read(in);
        yield in.valid("a new token", unused -> new SetUser(user, SetUser.Part.TOKEN));
      }
      case 40 -> new CatalogChange.ResizePartition(readPartition(in), readNode(in));
      case 41 -> readChanges(in);
      case 42, 60, 77 -> new Operation.KeepChanges(notNegative(in), kind == 60, kind == 77);
      case 43 -> createIndex(in, IndexSpec.Scope.GLOBAL);
      case 44 -> {
        String user = in.text();
        boolean isGrant = in.bool();
        yield new CatalogChange.ChangeRights(user, User.readRights(in), isGrant);
      }
      case 45 -> new CatalogChange.ForgetTable(new TableId(in.natural()));
      case 46 -> readSnapshot(in, false);
      case 47 -> readView(in);
      case 48 -> new Operation.CloseView(readPartition(in), in.i64());
      case 49 -> readCountFrom(in);
      case 50 -> new CatalogChange.MigrateTable(TableSpec.readWithSettings(in));
      case 51 ->
          new CatalogChange.AdvanceMigration(
              new TableId(in.natural()),
              in.constant("step of a copy", CatalogChange.MigrationStep.values()),
              in.varint());
      case 52 -> new Operation.MigrationOperation(MigrationRequest.read(in));
      case 53 -> readStored(in);
      case Operation.Put.EXPIRING_NUMBER -> readExpiringPut(in);
      case CatalogChange.PrepareNameChange.NUMBER -> CatalogChange.PrepareNameChange.readFields(in);
      case CatalogChange.ReportSequences.NUMBER -> CatalogChange.ReportSequences.readFields(in);
      case CatalogChange.QuorumStep.NUMBER -> CatalogChange.QuorumStep.readFields(in);
      case 56 -> new CatalogChange.RenameTable(in.text(), in.text());
      case 57, 65 -> new CatalogChange.OfRestore(RestoreStep.read(kind, in));
      case 59 -> new CatalogChange.AcceptReplicas(readNode(in), in.varint());
      case 66 -> new CatalogChange.RaiseClusterVersion(in.i64(), ClusterVersion.read(in));
      case Operation.SnapshotOperation.SCOPED_NUMBER -> readSnapshot(in, true);
      case Operation.ScanReplica.NUMBER -> readReplicaScan(in, false);
      case Operation.ScanReplica.KEYED_NUMBER -> readReplicaScan(in, true);
      case ExtendedWrite.NUMBER -> ExtendedWrite.readFields(in);
      case FindFormerWrite.NUMBER -> FindFormerWrite.readFields(in);
      case FindLatestWrite.NUMBER -> new FindLatestWrite(readPartition(in), in.bytes());
      case ReadViewChanges.NUMBER -> ReadViewChanges.readFields(in);
      case ReadChangedKeys.NUMBER -> ReadChangedKeys.readFields(in);
      case BackupChange.NUMBER -> BackupChange.readFields(in);
      case CatalogChange.CreateSynchronousIndex.NUMBER ->
          CatalogChange.CreateSynchronousIndex.readFields(in);
      case CatalogChange.SetIndexState.NUMBER -> CatalogChange.SetIndexState.readFields(in);
      default -> throw new MalformedException("unknown operation " + kind);
    };
  }

  private static CatalogChange.PreSplitTable readPreSplit(ByteReader in) throws MalformedException {
    TableId table = new TableId(in.natural());
    if (!in.bool()) {
      return new CatalogChange.PreSplitTable(table, null);
    }
    int count = in.count(1);
    List<Bytes> splitAt = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      splitAt.add(in.bytes());
    }
    try {
      return new CatalogChange.PreSplitTable(table, splitAt);
    } catch (IllegalArgumentException e) {
      throw new MalformedException(e.getMessage() + "", e);
    }
  }

  static PartitionId readPartition(ByteReader in) throws MalformedException {
    long partition = in.varint();
    if (partition < 0) {
      throw new MalformedException("partition " + partition);
    }
    return new PartitionId(partition);
  }

  private static NodeId readNode(ByteReader in) throws MalformedException {
    int node = in.natural();
    if (node == 0) {
      throw new MalformedException("node 0");
    }
    return new NodeId(node);
  }

  private static Operation.GetConflicts readConflicts(ByteReader in) throws MalformedException {
    PartitionId partition = readPartition(in);
    Bytes encodedKey = in.bool() ? in.bytes() : null;
    long below = in.varint();
    long countMax = in.varint();
    long sizeMax = in.varint();
    if (below < 1) {
      throw new MalformedException("conflicts of partition " + partition + " below " + below);
    }
    checkPage(countMax, sizeMax);
    return new Operation.GetConflicts(partition, encodedKey, below, (int) countMax, (int) sizeMax);
  }

  private static Operation createIndex(ByteReader in, IndexSpec.Scope scope)
      throws MalformedException {
    return new CatalogChange.CreateIndex(in.text(), IndexSpec.read(in).with(scope));
  }

  private static Operation.Query readQuery(Selection selection, ByteReader in)
      throws MalformedException {
    long index = in.varint();
    Bytes from = in.bytes();
    Bytes to = in.bool() ? in.bytes() : null;
    Bytes start = in.bytes();
    long countMax = in.varint();
    long sizeMax = in.varint();
    checkPage(countMax, sizeMax);
    return new Operation.Query(index, from, to, start, (int) countMax, (int) sizeMax, selection);
  }

  private static Operation.Scan readScan(Selection selection, ByteReader in)
      throws MalformedException {
    Bytes from = in.bytes();
    Bytes to = in.bool() ? in.bytes() : null;
    Bytes prefix = in.bytes();
    long countMax = in.varint();
    long sizeMax = in.varint();
    checkPage(countMax, sizeMax);
    boolean keysOnly = sizeMax > KEYS_ONLY && sizeMax <= KEYS_ONLY + Limits.PAGE_SIZE_MAX;
    int size = (int) (keysOnly ? sizeMax - KEYS_ONLY : sizeMax);
    return new Operation.Scan(from, to, prefix, (int) countMax, size, keysOnly, selection);
  }

  private static Operation.ReadChanges readChanges(ByteReader in) throws MalformedException {
    Bytes after = in.bytes();
    long countMax = in.varint();
    long sizeMax = in.varint();
    long waitMillis = notNegative(in);
    checkPage(countMax, sizeMax);
    int wait = (int) Math.min(waitMillis, Operation.ReadChanges.WAIT_MILLIS_MAX);
    return new Operation.ReadChanges(after, (int) countMax, (int) sizeMax, wait);
  }

  private static CatalogChange readCountFrom(ByteReader in) throws MalformedException {
    int table = in.natural();
    long origin = in.varint();
    long client = in.varint();
    if (table <= 0 || origin <= 0 || client <= 0) {
      throw new MalformedException("numbers that are not positive");
    }
    return new CatalogChange.CountFrom(table, origin, client);
  }

  private static Operation.ScanStored readStored(ByteReader in) throws MalformedException {
    Bytes from = in.bytes();
    long countMax = in.varint();
    long sizeMax = in.varint();
    checkPage(countMax, sizeMax);
    return new Operation.ScanStored(from, (int) countMax, (int) sizeMax);
  }

  private static void writeSnapshot(Operation.SnapshotOperation of, ByteWriter out) {
    out.u8(of.isScoped() ? Operation.SnapshotOperation.SCOPED_NUMBER : 46);
    out.i64(of.cut()).u8(of.step().ordinal());
    if (of.isScoped()) {
      out.list(of.scope(), each -> out.varint(each.value()));
    }
  }

  private static Operation.SnapshotOperation readSnapshot(ByteReader in, boolean isScoped)
      throws MalformedException {
    long snapshot = in.i64();
    SnapshotStep step = in.constant("step of a cut", SnapshotStep.values());
    List<PartitionId> scope = isScoped ? in.list(1, OperationCodec::readPartition) : List.of();
    if (isScoped && scope.isEmpty()) {
      throw new MalformedException("a cut with an empty scope");
    }
    return new Operation.SnapshotOperation(snapshot, step, scope);
  }

  private static void writeView(Operation.ReadView of, ByteWriter out) {
    out.varint(of.partition().value()).i64(of.view());
    out.bytes(of.from()).varint(of.countMax()).varint(of.sizeMax());
  }

  private static Operation.ReadView readView(ByteReader in) throws MalformedException {
    PartitionId partition = readPartition(in);
    long view = in.i64();
    Bytes from = in.bytes();
    long countMax = in.varint();
    long sizeMax = in.varint();
    checkPage(countMax, sizeMax);
    return new Operation.ReadView(partition, view, from, (int) countMax, (int) sizeMax);
  }

  private static void writeReplicaScan(Operation.ScanReplica scan, ByteWriter out) {
    boolean isKeyed = !scan.keys().isEmpty();
    out.u8(isKeyed ? Operation.ScanReplica.KEYED_NUMBER : Operation.ScanReplica.NUMBER);
    out.bytes(scan.from()).varint(scan.countMax()).varint(scan.sizeMax());
    out.u8((scan.settles() ? SETTLES : 0) | (scan.withMarkers() ? WITH_MARKERS : 0));
    if (isKeyed) {
      out.list(scan.keys(), out::bytes);
    }
  }

  private static Operation.ScanReplica readReplicaScan(ByteReader in, boolean isKeyed)
      throws MalformedException {
    Bytes from = in.bytes();
    long countMax = in.varint();
    long sizeMax = in.varint();
    checkPage(countMax, sizeMax);
    int flags = in.u8();
    if (flags > (SETTLES | WITH_MARKERS)) {
      throw new MalformedException("unknown flags of a replica scan: " + flags);
    }
    List<Bytes> keys = isKeyed ? in.list(1, ByteReader::bytes) : List.of();
    if (isKeyed && (keys.isEmpty() || keys.size() > Limits.PAGE_COUNT_MAX)) {
      throw new MalformedException("a read of " + keys.size() + " keys");
    }
    return new Operation.ScanReplica(
        from,
        (int) countMax,
        (int) sizeMax,
        (flags & SETTLES) != 0,
        keys,
        (flags & WITH_MARKERS) != 0);
  }

  private static long notNegative(ByteReader in) throws MalformedException {
    long value = in.varint();
    if (value < 0) {
      throw new MalformedException("a negative number: " + value);
    }
    return value;
  }

  static void checkPage(long countMax, long sizeMax) throws MalformedException {
    if (countMax < 1
        || countMax > Integer.MAX_VALUE
        || sizeMax < 1
        || sizeMax > Integer.MAX_VALUE) {
      throw new MalformedException(
          "invalid page limits: " + countMax + " items, " + sizeMax + " bytes");
    }
  }
}
