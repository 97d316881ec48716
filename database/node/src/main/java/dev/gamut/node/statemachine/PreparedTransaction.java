package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.OperationId;
import dev.gamut.node.apply.EvaluatedStep;
import dev.gamut.wire.RangeLock;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A transaction that this partition has prepared: its keys are locked until its coordinator
/// decides to commit or abort.
///
/// It is stored as `2 u8 · operation id · time i64 · home LEB128 · checksum u32 · replaced bytes
/// LEB128 · count LEB128 · keys`, with the keys as [EvaluatedStep] writes them. Format 3 appends
/// `attempt i64`, and format 4 `RangeLock*` instead.
///
/// @param time the time of the prepare entry
/// @param home the coordinator's partition
/// @param request the checksum of the commit request
/// @param replacedBytes an upper bound on the size of the items that the writes replace
/// @param steps the transaction's keys in this partition, with the values to write
/// @param attempt the ID of the coordinator's commit attempt, if that attempt alone relies on these
///   locks and so may release them without a decision; otherwise 0
/// @param ranges the locked ranges of an attempt that is resolved by [TransactionRequest.Resolve];
///   null for any other transaction
public record PreparedTransaction(
    OperationId operation,
    HybridTime time,
    PartitionId home,
    int request,
    long replacedBytes,
    List<EvaluatedStep> steps,
    long attempt,
    @Nullable List<RangeLock> ranges) {
  static final int FORMAT = 2;
  static final int FORMAT_RELEASABLE = 3;
  static final int FORMAT_RANGES = 4;

  public TransactionId id() {
    return TransactionId.of(operation, request);
  }

  PreparedTransaction pinned() {
    return new PreparedTransaction(operation, time, home, request, replacedBytes, steps, 0, ranges);
  }

  Bytes encode() {
    ByteWriter out =
        new ByteWriter()
            .u8(ranges != null ? FORMAT_RANGES : attempt == 0 ? FORMAT : FORMAT_RELEASABLE);
    operation.write(out);
    out.i64(time.value()).varint(home.value()).i32(request).varint(replacedBytes);
    out.list(steps, step -> step.writeTo(out));
    if (ranges != null) {
      out.list(ranges, range -> range.write(out));
    }
    return (attempt == 0 ? out : out.i64(attempt)).take();
  }

  static PreparedTransaction read(int format, ByteReader in) throws MalformedException {
    return new PreparedTransaction(
        OperationId.read(in),
        new HybridTime(in.i64()),
        PartitionId.read(in),
        in.i32(),
        in.varint(),
        in.list(2, EvaluatedStep::read),
        format == FORMAT_RELEASABLE ? in.i64() : 0,
        format == FORMAT_RANGES ? in.list(5, RangeLock::read) : null);
  }
}
