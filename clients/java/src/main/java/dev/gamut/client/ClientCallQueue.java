package dev.gamut.client;

import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.io.Loop;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Passes calls from application threads to the client's event loop.
///
/// It is a lock-free stack (Treiber 1986): each thread pushes with a compare-and-swap, and the loop
/// takes all entries at once. Only the thread that finds the stack empty wakes the loop, so
/// concurrent calls cost one wake-up and their requests are sent in one frame.
///
/// No caller waits indefinitely. After [#close], a call that is pushed too late for the loop is
/// rejected by its own thread. Calls that the core has not yet completed are tracked in a linked
/// list, so that [#broken] can fail them if the loop crashes.
final class ClientCallQueue {
  static final Reply CLOSED =
      new Reply.Failed(new Failure(Failure.Reason.CLOSED, "the client is closed"));

  private final AtomicReference<@Nullable CallSubmission> newest = new AtomicReference<>();
  private final Loop loop;
  private final ClientCore core;
  private final Runnable drain = this::drain;
  private volatile boolean isClosed;
  private volatile @Nullable Throwable crashCause;

  /// The newest call that the core has accepted and not completed. Accessed only on the loop.
  private @Nullable CallSubmission inProgress;

  private boolean isDraining;

  ClientCallQueue(Loop loop, ClientCore core) {
    this.loop = loop;
    this.core = core;
  }

  /// Submits a call. Thread-safe.
  void submit(CallSubmission submission) {
    CallSubmission before;
    do {
      before = newest.get();
      submission.queueLink = before;
    } while (!newest.compareAndSet(before, submission));
    if (isClosed || crashCause != null) {
      rejectQueued();
    } else if (before == null) {
      if (loop.isCurrent() && !isDraining) {
        drain();
      } else {
        loop.post(drain);
      }
    }
  }

  /// Stops sending and retrying the writes of a call. Thread-safe.
  void cancel(CallSubmission submission) {
    loop.post(submission.cancellation::cancel);
  }

  /// Passes all queued calls to the core, in the order of arrival.
  private void drain() {
    CallSubmission next = oldestFirst(newest.getAndSet(null));
    // Track all calls first, so that an exception for one of them cannot lose the others.
    for (CallSubmission one = next; one != null; one = one.queueLink) {
      track(one);
    }
    isDraining = true;
    while (next != null) {
      CallSubmission submission = next;
      next = submission.queueLink;
      submission.queueLink = null;
      String principal = submission.principal;
      (principal == null ? core : core.of(principal))
          .submit(submission.call, submission.cancellation, submission);
    }
    isDraining = false;
  }

  private void track(CallSubmission submission) {
    submission.trackedBy = this;
    submission.earlier = inProgress;
    if (inProgress != null) {
      inProgress.later = submission;
    }
    inProgress = submission;
  }

  /// Stops tracking a call that the core has completed. Called on the loop.
  void release(CallSubmission submission) {
    CallSubmission earlier = submission.earlier;
    CallSubmission later = submission.later;
    if (earlier != null) {
      earlier.later = later;
    }
    if (later != null) {
      later.earlier = earlier;
    } else {
      inProgress = earlier;
    }
    submission.earlier = null;
    submission.later = null;
    submission.trackedBy = null;
  }

  /// Fails every call after an exception has stopped the loop. Called on the loop's thread.
  void broken(Throwable cause) {
    crashCause = cause;
    rejectQueued();
    for (CallSubmission one = inProgress; one != null; one = one.earlier) {
      one.fail(new CallSubmission.Breakage(cause, true));
    }
    inProgress = null;
  }

  private static @Nullable CallSubmission oldestFirst(@Nullable CallSubmission newest) {
    CallSubmission reversed = null;
    CallSubmission rest = newest;
    while (rest != null) {
      CallSubmission older = rest.queueLink;
      rest.queueLink = reversed;
      reversed = rest;
      rest = older;
    }
    return reversed;
  }

  /// Rejects all further calls, and the queued calls that the loop has not yet taken.
  void close() {
    isClosed = true;
    rejectQueued();
  }

  /// Rejects the calls that the closed core has left without a reply: multi-step reads that have no
  /// operation in flight. Called on the loop.
  void rejectInProgress() {
    for (CallSubmission one = inProgress; one != null; one = inProgress) {
      one.accept(CLOSED);
    }
  }

  private void rejectQueued() {
    CallSubmission next = oldestFirst(newest.getAndSet(null));
    while (next != null) {
      CallSubmission submission = next;
      next = submission.queueLink;
      Throwable cause = crashCause;
      if (cause != null) {
        submission.fail(new CallSubmission.Breakage(cause, true));
      } else {
        submission.accept(CLOSED);
      }
    }
  }
}
