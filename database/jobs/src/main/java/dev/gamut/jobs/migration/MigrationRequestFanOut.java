package dev.gamut.jobs.migration;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.model.WriteName;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.MigrationRequest.LossSummary;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Sends a request to many [MigrationDestination]s concurrently. The first failure aborts the whole
/// sequence of requests: no further callback runs.
final class MigrationRequestFanOut {
  private final JobLease lease;
  private final LongSupplier timeoutNanos;
  private final Runnable onAbort;
  private boolean isAborted;

  /// The response of one part.
  record Answer(MigrationDestination part, Result.MigrationState state) {
    PartitionId partition() {
      return part.partition().id();
    }

    /// Decodes the response to [MigrationRequest.Converge].
    Frontier seen() {
      try {
        return Frontier.read(new ByteReader(state.state()));
      } catch (MalformedException e) {
        throw new IllegalStateException("what a replica has seen cannot be read", e);
      }
    }

    /// Decodes the response to [MigrationRequest.ReadLosses].
    LossSummary losses() {
      try {
        return LossSummary.decode(state.state());
      } catch (MalformedException e) {
        throw new IllegalStateException("a partition's loss summary cannot be read", e);
      }
    }
  }

  /// @param timeoutNanos of a request that is sent now
  /// @param onAbort runs once
  MigrationRequestFanOut(JobLease lease, LongSupplier timeoutNanos, Runnable onAbort) {
    this.lease = lease;
    this.timeoutNanos = timeoutNanos;
    this.onAbort = onAbort;
  }

  void abort() {
    if (!isAborted) {
      isAborted = true;
      onAbort.run();
    }
  }

  boolean isOver() {
    return isAborted || lease.isOver();
  }

  /// Calls `done` once all parts have responded.
  void ask(
      List<MigrationDestination> parts,
      Function<MigrationDestination, MigrationRequest> request,
      Consumer<List<Answer>> done) {
    List<Answer> answers = new ArrayList<>();
    for (MigrationDestination part : parts) {
      if (isOver()) {
        return;
      }
      lease
          .context()
          .client()
          .accept(
              part.ask(request.apply(part), Math.max(1, timeoutNanos.getAsLong())),
              reply -> {
                if (!(reply instanceof Reply.Part(Result.MigrationState state))) {
                  abort();
                  return;
                }
                answers.add(new Answer(part, state));
                if (answers.size() == parts.size() && !isOver()) {
                  done.accept(answers);
                }
              });
    }
  }

  /// Reads all pages of all parts, in rounds of one page each.
  ///
  /// @param request makes the request for the page that begins at a position
  /// @param round takes the responses of a round, and runs its second argument to continue
  void askPages(
      List<MigrationDestination> parts,
      BiFunction<MigrationDestination, WriteName, MigrationRequest> request,
      BiConsumer<List<Answer>, Runnable> round,
      Runnable done) {
    IdentityHashMap<MigrationDestination, WriteName> next = new IdentityHashMap<>();
    ask(
        parts,
        part -> request.apply(part, WriteName.NONE),
        new Consumer<>() {
          @Override
          public void accept(List<Answer> answers) {
            answers.forEach(each -> next.put(each.part(), each.state().next()));
            List<MigrationDestination> more =
                parts.stream().filter(part -> !from(part).isNone()).toList();
            round.accept(
                answers,
                more.isEmpty() ? done : () -> ask(more, p -> request.apply(p, from(p)), this));
          }

          private WriteName from(MigrationDestination part) {
            return Objects.requireNonNull(next.get(part));
          }
        });
  }
}
