package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.fields;

import dev.gamut.base.Bytes;
import dev.gamut.client.CallListener;
import dev.gamut.client.CallLoop;
import dev.gamut.client.CallObserver;
import dev.gamut.client.ChangeResult;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.io.Connection;
import dev.gamut.io.ThreadSteps;
import dev.gamut.model.Change;
import dev.gamut.model.Priority;
import dev.gamut.model.Receipt;
import dev.gamut.model.Value;
import dev.gamut.world.ClientWorld;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Client options, listeners and failures. Each operation opens a client of its own.
record DiagnosticCalls(Request call, Client client) {
  Object run() {
    return switch (call.op()) {
      case "client_limited_put" -> limitedPut();
      case "client_trace" -> trace();
      case "client_loop" -> loop();
      case "client_lose_responses" -> loseResponses();
      case "client_interrupt_range_delete" -> interruptRangeDelete();
      case "client_simulate" -> simulate();
      default -> throw Responses.unsupported();
    };
  }

  private Table table(Gamut gamut) {
    return gamut.table(call.text("table"));
  }

  private Object limitedPut() {
    ClientOptions options =
        client
            .options
            .withLongestDeadline(call.millis("longest_ms"))
            .withLimits(8 << 20, 16 << 20)
            .withPriority(Priority.BATCH);
    agree(call.millis("longest_ms"), options.longestDeadline());
    try (Gamut gamut = Gamut.connect(options)) {
      return Responses.written(
          call.either(
                  () ->
                      table(gamut).within(call.millis("deadline_ms")).put(call.key(), call.value()))
              .or(
                  () ->
                      table(gamut)
                          .put(
                              call.key(),
                              call.value(),
                              WriteOptions.DEFAULT.within(call.millis("deadline_ms"))))
              .run());
    }
  }

  /// Records the kinds of events that a client reports.
  private record Tracer(Set<String> events) implements CallListener, CallObserver {
    @Override
    public CallObserver begin(Call call) {
      events.add("call");
      return this;
    }

    @Override
    public CallObserver beginTransaction() {
      events.add("transaction");
      return this;
    }

    @Override
    public Runnable carry(Runnable work) {
      events.add("carried");
      return CallListener.super.carry(work);
    }

    @Override
    public void sent(String address) {
      CallObserver.super.sent(address);
      events.add("sent");
    }

    @Override
    public void retried(String address, String reason, long pauseMillis) {
      CallObserver.super.retried(address, reason, pauseMillis);
      events.add("retried");
    }

    @Override
    public void served(Receipt receipt) {
      CallObserver.super.served(receipt);
      events.add("served");
    }

    @Override
    public void ended(@Nullable Reply reply, @Nullable Throwable failure) {
      events.add(failure == null ? "ended" : "failed");
    }
  }

  private Object trace() {
    Tracer tracer = new Tracer(ConcurrentHashMap.newKeySet());
    ClientOptions options = client.options.withCallListener(tracer);
    agree(Optional.of(tracer), options.callListener());
    AtomicInteger attempts = new AtomicInteger();
    try (Gamut gamut = Gamut.connect(options)) {
      gamut.transaction(
          transaction -> {
            var unused = transaction.in(table(gamut)).get(call.key());
            if (attempts.incrementAndGet() == 1) {
              table(gamut).as(ItemCalls.VALUES).async().put(call.key(), call.value()).join();
            }
            transaction.in(table(gamut)).delete(call.key());
          });
    }
    return fields("attempts", attempts.get(), "events", tracer.events());
  }

  private Object loop() {
    try (Gamut gamut = Gamut.connect(client.options.withLoopNotices(true))) {
      Responses.awaitTrue(
          () -> {
            for (int i = 0; i < 60; i++) {
              var unused = table(gamut).get("k" + i);
            }
            return !gamut.callLoops().isEmpty();
          });
      CallLoop loop = gamut.callLoops().getFirst();
      agree(true, loop.place().startsWith("DiagnosticCalls.java:"));
      agree(true, loop.took().isPositive() && loop.batchTakes().isPositive());
      return fields("table", loop.table(), "batch", loop.batch(), "calls", loop.calls());
    }
  }

  private record LossyHandler(Connection.Handler handler, AtomicBoolean isLosing)
      implements Connection.Handler {
    @Override
    public void opened(Connection connection) {
      handler.opened(connection);
    }

    @Override
    public void receive(Connection connection, Bytes frame) {
      if (!isLosing.get()) {
        handler.receive(connection, frame);
      }
    }

    @Override
    public void closed(Connection connection, String reason) {
      handler.closed(connection, reason);
    }
  }

  private Gamut connectLossy(ClientOptions options, AtomicBoolean isLosing) {
    ClientWorld world = client.openWorld();
    Connection.Dialer dialer =
        (address, handler) -> world.dialer().dial(address, new LossyHandler(handler, isLosing));
    return Gamut.connect(
        options,
        new ClientWorld(
            world.loop(),
            world.clock(),
            world.entropy(),
            dialer,
            world.alarm(),
            world.resources()));
  }

  private Object loseResponses() {
    AtomicBoolean isLosing = new AtomicBoolean();
    CompletableFuture<WriteResult> put;
    CompletableFuture<ChangeResult> add;
    try (Gamut gamut =
        connectLossy(client.options.withAttemptTimeout(Duration.ofMillis(200)), isLosing)) {
      List.of("put", "add").forEach(table(gamut).as(ItemCalls.VALUES)::delete);
      Set<String> troubled = ConcurrentHashMap.newKeySet();
      AtomicBoolean hasContact = new AtomicBoolean(true);
      gamut.onBreakerChange(status -> troubled.add(status.address()));
      gamut.flags().onContact(hasContact::set);
      agree(true, gamut.flags().awaitReady(Request.PATIENCE));
      isLosing.set(true);
      put = table(gamut).async().putJson("put", "1");
      add = table(gamut).async().change("add", Change.add(1));
      Responses.awaitTrue(
          () -> Stream.of("put", "add").allMatch(key -> table(client.gamut).get(key).isPresent()));
      Responses.awaitTrue(() -> !hasContact.get());
      Responses.awaitTrue(
          () -> gamut.troubledNodes().stream().anyMatch(node -> troubled.contains(node.address())));
    }
    agree(
        ((WriteResult.Unknown) put.join()).cause(),
        ((GamutException.UnknownOutcomeException) add.exceptionNow()).outcomeCause());
    return List.of(Responses.of(() -> Responses.written(put.join())), Responses.of(add::join));
  }

  private record DeleteDetector(AtomicBoolean hasDeleted, CallObserver observer)
      implements CallListener {
    @Override
    public CallObserver begin(Call call) {
      hasDeleted.compareAndSet(false, call instanceof Call.Delete);
      return observer;
    }

    @Override
    public CallObserver beginTransaction() {
      return observer;
    }
  }

  private Object interruptRangeDelete() {
    AtomicBoolean isLosing = new AtomicBoolean();
    CallListener detector = new DeleteDetector(isLosing, new Tracer(ConcurrentHashMap.newKeySet()));
    KeyRange range = KeyRange.within(call.key().partitionKey(), call.key().sortKey());
    CompletableFuture<Long> delete;
    try (Gamut gamut = connectLossy(client.options.withCallListener(detector), isLosing)) {
      table(gamut).as(ItemCalls.VALUES).put(call.key(), Value.text(""));
      delete = CompletableFuture.supplyAsync(() -> table(gamut).deleteRange(range));
      Responses.awaitTrue(() -> !table(client.gamut).get(call.key()).isPresent());
    }
    Responses.awaitTrue(delete::isDone);
    var incomplete = (GamutException.IncompleteRangeDeleteException) delete.exceptionNow();
    return List.of(
        incomplete.deleted(), table(client.gamut).deleteRange(range, null, incomplete.token()));
  }

  private Object simulate() {
    ClientWorld world = client.openWorld();
    // A simulated client cannot be closed, so another one owns its event loop.
    Gamut owner = Gamut.connect(client.options, world);
    try (owner) {
      Gamut gamut = Gamut.simulated(client.options, world, new ThreadSteps(world.loop()));
      return Responses.read(call.key(), table(gamut).get(call.key()));
    }
  }
}
