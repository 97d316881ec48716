package dev.gamut.node.apply;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Outcome;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates the steps of a transaction in one partition. The result depends only on the steps,
/// their current items, the time and the limits. All steps are evaluated before any is written,
/// because a store batch cannot be rolled back.
public final class TransactionEvaluation {
  private final List<Step> steps;
  private final long readMillis;
  private final Version version;
  private final Bounds bounds;
  private final List<EvaluatedStep> evaluated = new ArrayList<>();
  private Outcome.@Nullable Aborted conflict;
  private Outcome.@Nullable Aborted refusal;
  private long writtenBytes;
  private long replacedBytes;

  /// The limits on what one transaction writes in a partition. They bound the size of its single
  /// store batch, because even small updates can rewrite documents of a megabyte each.
  ///
  /// @param replacedBytes the limit on the total size of the overwritten values
  /// @param tooMuchReplaced the error message if that limit is exceeded
  public record Bounds(long writtenBytes, long replacedBytes, String tooMuchReplaced) {
    /// Creates limits that report the same error message, that too many bytes are written,
    /// whichever of the two is exceeded.
    public Bounds(long writtenBytes, long replacedBytes) {
      this(writtenBytes, replacedBytes, tooMuchWritten(writtenBytes));
    }

    private static String tooMuchWritten(long bytes) {
      return "with it the transaction would change documents of more than "
          + bytes
          + " bytes in one partition";
    }
  }

  /// Starts the evaluation of a transaction's steps in one partition.
  ///
  /// @param readMillis an item that has expired by this time counts as absent
  /// @param version the version of the transaction's writes
  public TransactionEvaluation(List<Step> steps, long readMillis, Version version, Bounds bounds) {
    this.steps = steps;
    this.readMillis = readMillis;
    this.version = version;
    this.bounds = bounds;
  }

  /// Returns whether a step's result depends on the current item. If not, the item need not be
  /// read.
  public static boolean dependsOnItem(Step step) {
    Operation.Write write = step.write();
    return !(step.read() instanceof Condition.Always)
        || (write != null && EvaluatedWrite.dependsOnItem(write));
  }

  /// Evaluates the next step, and returns its effect.
  ///
  /// @param item the stored item of its key, or null
  @CanIgnoreReturnValue
  public EvaluatedStep evaluate(@Nullable Item item) {
    Step step = steps.get(evaluated.size());
    Item current = item == null || item.deadlineMillis() <= readMillis ? null : item;
    if (!EvaluatedWrite.isSatisfied(step.read(), current, true)
        && !(current != null && RedisItems.matchesStream(step, current.single()))
        && conflict == null
        && !Defect.TRUST_WHAT_WAS_READ.isPlanted()) {
      conflict = new Outcome.Aborted(step.number(), "");
    }
    Operation.Write write = step.write();
    Item next = null;
    if (write != null && fault() == null) {
      EvaluatedWrite result = EvaluatedWrite.of(write, item, readMillis, version, true);
      next = result.next();
      refusal = refusal(step, result, item);
    }
    evaluated.add(EvaluatedStep.of(step, current, next));
    return evaluated.getLast();
  }

  private Outcome.@Nullable Aborted refusal(Step step, EvaluatedWrite result, @Nullable Item item) {
    Outcome.Aborted fault = fault(step, result);
    writtenBytes += sizeBytes(result.next());
    replacedBytes += sizeBytes(item);
    if (fault == null && writtenBytes > bounds.writtenBytes()) {
      return new Outcome.Aborted(step.number(), Bounds.tooMuchWritten(bounds.writtenBytes()));
    }
    return fault == null && replacedBytes > bounds.replacedBytes()
        ? new Outcome.Aborted(step.number(), bounds.tooMuchReplaced())
        : fault;
  }

  private static long sizeBytes(@Nullable Item item) {
    return item == null ? 0 : item.single().value().bytes().length();
  }

  private static Outcome.@Nullable Aborted fault(Step step, EvaluatedWrite result) {
    return switch (result.outcome()) {
      case Outcome.Applied _, Outcome.Changed _ -> null;
      case Outcome.Rejected _ -> new Outcome.Aborted(step.number(), unmet(step));
      case Outcome.Impossible(_, String reason) -> new Outcome.Aborted(step.number(), reason);
      case Outcome.Aborted _, Outcome.Unknown _ ->
          throw Invariant.unreachable("the outcome of one write: " + result.outcome());
    };
  }

  private static String unmet(Step step) {
    Operation.Write write = step.write();
    return switch (write == null ? step.read() : write.condition().ofItem()) {
      case Condition.Absent _ -> "the key holds something already";
      case Condition.Present _ -> "the key holds nothing";
      case Condition.VersionIs _, Condition.Seen _ -> "it was written since that version";
      case Condition.ValueIs _ -> "the key holds another value";
      case Condition.Always _, Condition.Fenced _ -> "its condition does not hold";
    };
  }

  /// Returns why the transaction aborts, or null if it can commit. If there are several causes, a
  /// conflict with another write is reported, because the caller may then read again and retry with
  /// different steps.
  public Outcome.@Nullable Aborted fault() {
    return conflict == null ? refusal : conflict;
  }

  /// Returns the effects on the keys, in the order of the steps.
  public List<EvaluatedStep> steps() {
    return List.copyOf(evaluated);
  }

  /// Returns the total size of the overwritten values.
  public long replacedBytes() {
    return replacedBytes;
  }
}
