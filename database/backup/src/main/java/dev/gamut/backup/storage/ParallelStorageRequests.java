package dev.gamut.backup.storage;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/// Overlaps storage requests, whose time is mostly latency.
public final class ParallelStorageRequests {
  /// The number of requests in flight.
  public static final int REQUESTS = 16;

  private ParallelStorageRequests() {}

  public interface Request<T, R> {
    R send(T input) throws IOException;
  }

  /// Returns the results in the order of the inputs, or throws the first failure.
  public static <T, R> List<R> map(BackupStorage storage, List<T> inputs, Request<T, R> request)
      throws IOException {
    return map(storage, inputs, REQUESTS, request);
  }

  /// Like [#map(BackupStorage, List, Request)], with at most `inFlight` requests at a time.
  public static <T, R> List<R> map(
      BackupStorage storage, List<T> inputs, int inFlight, Request<T, R> request)
      throws IOException {
    List<R> results = new ArrayList<>(inputs.size());
    if (inputs.size() == 1) {
      results.add(request.send(inputs.getFirst()));
      return results;
    }
    ArrayDeque<Future<R>> pending = new ArrayDeque<>();
    try (ExecutorService threads = storage.platform().newThreads("backup-storage", inFlight)) {
      while (results.size() < inputs.size()) {
        while (pending.size() < inFlight && results.size() + pending.size() < inputs.size()) {
          T input = inputs.get(results.size() + pending.size());
          pending.add(threads.submit(() -> request.send(input)));
        }
        results.add(pending.remove().get());
      }
      return results;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the backup storage");
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case null, default ->
            throw new IllegalStateException("a storage request failed", e.getCause());
      }
    }
  }
}
