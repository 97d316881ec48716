package dev.gamut.jobs.lease;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.ChangePosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How far a [Backfill] is: of a global index, or of a target. Stored as `format u8 = 1 · build
/// LEB128 · documents LEB128 · permille LEB128 · known millis LEB128 · position text · resume
/// bytes`. Format 2 adds `count LEB128 · started bytes…`, and is used only if there are any.
///
/// @param build tells it from those before it
/// @param documents that are written
/// @param permille of the table that was read; 0 when that is not known
/// @param knownMillis up to when it has the changes of these, in milliseconds since 1970
/// @param position of the changes that it has
/// @param resume where the rest of the table starts; null before the first page, and if there is no
///   rest
/// @param started the first unread key of each partition before `resume` that is partly read
public record BackfillProgress(
    long build,
    long documents,
    int permille,
    long knownMillis,
    ChangePosition position,
    @Nullable Bytes resume,
    List<Bytes> started) {
  private static final int SEQUENTIAL = 1;
  private static final int PARALLEL = 2;

  public BackfillProgress {
    started = List.copyOf(started);
  }

  public static BackfillProgress begin(long build, long knownMillis, ChangePosition position) {
    return new BackfillProgress(build, 0, 0, knownMillis, position, null, List.of());
  }

  public BackfillProgress with(int more, int part, @Nullable Bytes next, List<Bytes> unread) {
    return new BackfillProgress(build, documents + more, part, knownMillis, position, next, unread);
  }

  /// Returns false before the first page and after the last one.
  boolean isPartway() {
    return resume != null || !started.isEmpty();
  }

  public BackfillProgress at(ChangePosition next, long known) {
    return new BackfillProgress(build, documents, permille, known, next, resume, started);
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter(128).u8(started.isEmpty() ? SEQUENTIAL : PARALLEL);
    out.varint(build).varint(documents);
    out.varint(permille).varint(knownMillis).text(position.toString());
    out.bytes(resume == null ? Bytes.EMPTY : resume);
    if (!started.isEmpty()) {
      out.list(started, out::bytes);
    }
    return out.take();
  }

  public static BackfillProgress of(Bytes encoded) throws MalformedException {
    ByteReader in = new ByteReader(encoded);
    int format = in.u8();
    if (format != SEQUENTIAL && format != PARALLEL) {
      throw new MalformedException("the index build progress was written by a later release");
    }
    long build = in.varint();
    long documents = in.varint();
    int permille = (int) in.varint();
    long known = in.varint();
    String position = in.text();
    Bytes resume = in.bytes();
    List<Bytes> started = format == PARALLEL ? in.list(1, ByteReader::bytes) : List.of();
    in.finish();
    return in.valid(
        "a position",
        _ ->
            new BackfillProgress(
                build,
                documents,
                permille,
                known,
                ChangePosition.parse(position),
                resume.isEmpty() ? null : resume,
                started));
  }
}
