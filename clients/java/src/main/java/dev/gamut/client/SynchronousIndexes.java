package dev.gamut.client;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Creates the synchronous and unique indexes of a table, and reports on their builds.
record SynchronousIndexes(Gamut gamut, Table table) {
  private static final long POLL_NANOS = 10_000_000_000L;
  private static final long PAUSE_NANOS = 100_000_000;
  private static final int PAGE_COUNT = 100;

  IndexStatus open(String name, List<String> fields, boolean isUnique, Duration wait) {
    Invariant.requireGiven(wait, "wait");
    IndexSpec index = new IndexSpec(Invariant.requireGiven(name, "index"), fields);
    Invariant.require(!wait.isNegative(), "the wait is negative: %s", wait);
    long startNanos = gamut.scheduler().nanoTime();
    // Saturates, so that a wait of any length works.
    long waitNanos = TimeUnit.NANOSECONDS.convert(wait);
    gamut.change(new CatalogChange.CreateSynchronousIndex(table.name(), index, isUnique));
    IndexStatus status =
        new IndexStatus(
            index.with(IndexSpec.Scope.GLOBAL),
            isUnique,
            SynchronousIndex.State.BUILDING,
            0,
            0,
            null);
    do {
      long leftNanos = waitNanos - (gamut.scheduler().nanoTime() - startNanos);
      try {
        status = status(name, Math.clamp(leftNanos, 0, POLL_NANOS));
      } catch (GamutException.UnavailableException | GamutException.OverloadedException e) {
        // The index exists, so this must not be reported as "nothing changed".
        pauseAfter(e);
      }
      IndexDuplicate conflict = status.conflict();
      if (conflict != null) {
        throw new GamutException.BadRequestException(conflict.explain(table.name(), name));
      }
    } while (!status.isReady() && gamut.scheduler().nanoTime() - startNanos < waitNanos);
    return status;
  }

  private void pauseAfter(GamutException failure) {
    if (failure instanceof GamutException.ClusterReplacedException) {
      throw failure;
    }
    try {
      gamut.scheduler().sleep(PAUSE_NANOS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new GamutException.InterruptedCallException(
          "interrupted while waiting for the index build, which continues in the cluster");
    }
  }

  IndexStatus status(String index, long waitNanos) {
    long deadlineNanos = table.deadline().toNanos();
    long wait = Math.min(waitNanos, gamut.longestDeadline().toNanos() - deadlineNanos);
    wait = Math.max(0, wait);
    Call call = new IndexCall.GetStatus(table.name(), index, wait, wait + deadlineNanos);
    return ClientReplyConverter.as(Reply.IndexIs.class, gamut.call(call)).status();
  }

  Stream<IndexDuplicate> duplicates(String index) {
    Reply.Duplicates first = page(index, PageRequest.first(PAGE_COUNT));
    return Stream.iterate(Optional.of(first), Optional::isPresent, it -> next(index, it.get()))
        .flatMap(page -> page.orElseThrow().duplicates().stream());
  }

  private Optional<Reply.Duplicates> next(String index, Reply.Duplicates page) {
    return Optional.ofNullable(page.resume())
        .map(token -> page(index, PageRequest.first(PAGE_COUNT).after(token)));
  }

  private Reply.Duplicates page(String index, PageRequest page) {
    Call call = new IndexCall.ListDuplicates(table.name(), index, page, table.deadline().toNanos());
    return ClientReplyConverter.as(Reply.Duplicates.class, gamut.call(call));
  }
}
