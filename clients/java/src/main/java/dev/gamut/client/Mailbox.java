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
final class Mailbox {
  static final Reply CLOSED =
      new Reply.Failed(new Failure(Failure.Reason.CLOSED, "the client is closed"));

  private final AtomicReference<@Nullable Submission> newest = new AtomicReference<>();
  private final Loop loop;
  private final ClientCore core;
  private final Runnable drain = this::drain;
  private volatile boolean isClosed;
  private volatile @Nullable Throwable brokenBy;

  /// The newest call that the core has accepted and not completed. Accessed only on the loop.
  private @Nullable Submission held;

  private boolean isDraining;

  Mailbox(Loop loop, ClientCore core) {
    this.loop = loop;
    this.core = core;
  }

  /// Submits a call. Thread-safe.
  void submit(Submission submission) {
    Submission before;
    do {
      before = newest.get();
      submission.before = before;
    } while (!newest.compareAndSet(before, submission));
    if (isClosed || brokenBy != null) {
      refuseAll();
    } else if (before == null) {
      if (loop.isCurrent() && !isDraining) {
        drain();
      } else {
        loop.post(drain);
      }
    }
  }

  /// Stops sending and retrying the writes of a call. Thread-safe.
  void cancel(Submission submission) {
    loop.post(submission.cancellation::cancel);
  }

  /// Passes all queued calls to the core, in the order of arrival.
  private void drain() {
    Submission next = oldestFirst(newest.getAndSet(null));
    // Track all calls first, so that an exception for one of them cannot lose the others.
    for (Submission one = next; one != null; one = one.before) {
      hold(one);
    }
    isDraining = true;
    while (next != null) {
      Submission submission = next;
      next = submission.before;
      submission.before = null;
      String principal = submission.principal;
      (principal == null ? core : core.of(principal))
          .submit(submission.call, submission.cancellation, submission);
    }
    isDraining = false;
  }

  private void hold(Submission submission) {
    submission.heldBy = this;
    submission.earlier = held;
    if (held != null) {
      held.later = submission;
    }
    held = submission;
  }

  /// Stops tracking a call that the core has completed. Called on the loop.
  void release(Submission submission) {
    Submission earlier = submission.earlier;
    Submission later = submission.later;
    if (earlier != null) {
      earlier.later = later;
    }
    if (later != null) {
      later.earlier = earlier;
    } else {
      held = earlier;
    }
    submission.earlier = null;
    submission.later = null;
    submission.heldBy = null;
  }

  /// Fails every call after an exception has stopped the loop. Called on the loop's thread.
  void broken(Throwable cause) {
    brokenBy = cause;
    refuseAll();
    for (Submission one = held; one != null; one = one.earlier) {
      one.fail(new Submission.Breakage(cause, true));
    }
    held = null;
  }

  private static @Nullable Submission oldestFirst(@Nullable Submission newest) {
    Submission reversed = null;
    Submission rest = newest;
    while (rest != null) {
      Submission older = rest.before;
      rest.before = reversed;
      reversed = rest;
      rest = older;
    }
    return reversed;
  }

  /// Rejects all further calls, and the queued calls that the loop has not yet taken.
  void close() {
    isClosed = true;
    refuseAll();
  }

  /// Rejects the calls that the closed core has left without a reply: multi-step reads that have no
  /// operation in flight. Called on the loop.
  void end() {
    for (Submission one = held; one != null; one = held) {
      one.accept(CLOSED);
    }
  }

  private void refuseAll() {
    Submission next = oldestFirst(newest.getAndSet(null));
    while (next != null) {
      Submission submission = next;
      next = submission.before;
      Throwable cause = brokenBy;
      if (cause != null) {
        submission.fail(new Submission.Breakage(cause, true));
      } else {
        submission.accept(CLOSED);
      }
    }
  }
}
