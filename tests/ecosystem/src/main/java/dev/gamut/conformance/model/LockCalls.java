package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.done;
import static dev.gamut.conformance.model.Responses.fields;
import static java.util.Objects.requireNonNull;

import dev.gamut.client.DistributedLock;
import dev.gamut.client.Election;
import dev.gamut.client.HeldLock;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Locks, semaphores and elections.
record LockCalls(Request call, Client client) {
  Object run() {
    String name = call.text("name");
    return switch (call.op()) {
      case "lock" -> lock(name);
      case "unlock" -> done(() -> requireNonNull(client.locks.remove(name)).close());
      case "lock_holders" ->
          view(name).stream()
              .flatMap(view -> view.holders().stream())
              .map(LockCalls::holder)
              .toList();
      case "lock_revoke" -> revoke(requireNonNull(client.locks.remove(name)));
      case "semaphore_fill" -> fill(client.gamut.semaphore(name, call.number("permits")));
      case "election_run" -> elect(client.gamut.election(name));
      default -> throw Responses.unsupported();
    };
  }

  private static Object holder(LockView.Member holder) {
    return fields(
        "token",
        Long.toString(holder.token()),
        "owner",
        holder.owner(),
        "lease_ms",
        holder.leaseMillis());
  }

  private Optional<LockView> view(String name) {
    return call.either(() -> client.gamut.lock(name).view())
        .or(
            () ->
                client.gamut.locks().stream().filter(each -> each.name().equals(name)).findFirst())
        .run();
  }

  private Object lock(String name) {
    DistributedLock lock = client.gamut.lock(name);
    lock = call.has("lease_ms") ? lock.withLease(call.millis("lease_ms")) : lock;
    lock = call.has("owner") ? lock.withOwner(call.text("owner")) : lock;
    HeldLock held = acquire(lock);
    client.locks.put(lock.name(), held);
    agree(true, held.isHeld() && held.remaining().isPositive());
    return Long.toString(held.fencingToken());
  }

  private HeldLock acquire(DistributedLock lock) {
    if (!call.has("wait_ms")) {
      return lock.acquire();
    }
    return call.number("wait_ms") == 0
        ? lock.tryAcquire().orElseThrow(() -> new Responses.ResponseException("error", "lock_held"))
        : lock.acquire(call.millis("wait_ms"));
  }

  private Object revoke(HeldLock held) {
    try (held) {
      CompletableFuture<String> lost = new CompletableFuture<>();
      held.onLost(lost::complete);
      ClaimId parsed = ClaimId.parse(held.claim().toString());
      List<Boolean> released = new ArrayList<>(List.of(client.gamut.release(parsed)));
      boolean finished = held.run(lock -> Responses.await(lost));
      released.add(client.gamut.release(held.claim()));
      return fields("released", released, "finished", finished, "is_held", held.isHeld());
    }
  }

  private Object fill(DistributedLock semaphore) {
    List<Optional<HeldLock>> attempts =
        Stream.generate(semaphore::tryAcquire).limit(call.number("attempts")).toList();
    attempts.forEach(attempt -> attempt.ifPresent(HeldLock::close));
    return attempts.stream().map(Optional::isPresent).toList();
  }

  private Object elect(Election election) {
    List<Object> leaders = new ArrayList<>();
    election
        .withOwner(call.text("owner"))
        .withLease(call.millis("lease_ms"))
        .run(lock -> leaders.add(election.leader().map(LockCalls::holder)));
    leaders.add(election.leader().map(LockCalls::holder));
    return leaders;
  }
}
