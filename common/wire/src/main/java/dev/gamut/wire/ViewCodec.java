package dev.gamut.wire;

import static dev.gamut.wire.OperationCodec.checkPage;
import static dev.gamut.wire.OperationCodec.readPartition;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Limits;
import java.util.List;

/// Encodes the operations with which backups and reports read tables.
/// `docs/internals/formats/frames.md` has their layout.
final class ViewCodec {
  private static final int SETTLES = 1;
  private static final int WITH_MARKERS = 2;

  private ViewCodec() {}

  /// Reads the fields of the operation with the given number.
  static Operation read(int kind, ByteReader in) throws MalformedException {
    return switch (kind) {
      case 46 -> readCut(in, false);
      case Operation.SnapshotOperation.SCOPED_NUMBER -> readCut(in, true);
      case Operation.ScanReplica.NUMBER -> readScan(in, false);
      case Operation.ScanReplica.KEYED_NUMBER -> readScan(in, true);
      case 47 -> readView(in);
      case 48 -> new Operation.CloseView(readPartition(in), in.i64());
      case FindFormerWrite.NUMBER -> FindFormerWrite.readFields(in);
      case FindLatestWrite.NUMBER -> new FindLatestWrite(readPartition(in), in.bytes());
      case ReadViewChanges.NUMBER -> ReadViewChanges.readFields(in);
      case ReadChangedKeys.NUMBER -> ReadChangedKeys.readFields(in);
      case BackupChange.NUMBER -> BackupChange.readFields(in);
      default -> throw new MalformedException("unknown operation " + kind);
    };
  }

  static void write(Operation.SnapshotOperation of, ByteWriter out) {
    out.u8(of.isScoped() ? Operation.SnapshotOperation.SCOPED_NUMBER : 46);
    out.i64(of.cut()).u8(of.step().ordinal());
    if (of.isScoped()) {
      out.list(of.scope(), each -> out.varint(each.value()));
    }
  }

  private static Operation.SnapshotOperation readCut(ByteReader in, boolean isScoped)
      throws MalformedException {
    long cut = in.i64();
    SnapshotStep step = in.constant("step of a cut", SnapshotStep.values());
    List<PartitionId> scope = isScoped ? in.list(1, OperationCodec::readPartition) : List.of();
    if (isScoped && scope.isEmpty()) {
      throw new MalformedException("a cut with an empty scope");
    }
    return new Operation.SnapshotOperation(cut, step, scope);
  }

  static void write(Operation.ReadView of, ByteWriter out) {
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

  static void write(Operation.ScanReplica scan, ByteWriter out) {
    boolean isKeyed = !scan.keys().isEmpty();
    out.u8(isKeyed ? Operation.ScanReplica.KEYED_NUMBER : Operation.ScanReplica.NUMBER);
    out.bytes(scan.from()).varint(scan.countMax()).varint(scan.sizeMax());
    out.u8((scan.settles() ? SETTLES : 0) | (scan.withMarkers() ? WITH_MARKERS : 0));
    if (isKeyed) {
      out.list(scan.keys(), out::bytes);
    }
  }

  private static Operation.ScanReplica readScan(ByteReader in, boolean isKeyed)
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
}
