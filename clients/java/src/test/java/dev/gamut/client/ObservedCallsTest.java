package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.call.ThreadWorld;
import dev.gamut.model.Key;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionToken;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Each call that is followed ends once for its observer, however it ends.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class ObservedCallsTest {
  private final ThreadWorld world = new ThreadWorld();
  private final List<String> ends = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Thread> begun = new CompletableFuture<>();
  private final Gamut gamut = client(new Recorder(), world);
  private final Table carts = gamut.table("carts");

  private final class Recorder implements CallListener {
    @Override
    public CallObserver begin(Call call) {
      begun.complete(Thread.currentThread());
      return this::ended;
    }

    @Override
    public CallObserver beginTransaction() {
      return this::ended;
    }

    private void ended(@Nullable Reply reply, @Nullable Throwable failure) {
      Object end = failure == null ? reply : failure;
      ends.add(end == null ? "ended" : end.getClass().getSimpleName());
    }
  }

  private static Gamut client(CallListener listener, ThreadWorld world) {
    return Gamut.connect(ClientOptions.of("n1:7400").withCallListener(listener), world.open());
  }

  @AfterEach
  void close() {
    gamut.close();
  }

  @Test
  void aCallEndsWithItsReply() {
    carts.put("k", "v");
    assertEquals("v", carts.get("k").text().orElseThrow());
    assertThrows(GamutException.class, () -> gamut.table("cart").get("k"));
    assertEquals(List.of("Written", "Read", "Failed"), ends);
  }

  @Test
  void aFutureThatIsCancelledEndsItsCall() {
    carts.async().put("stuck", "v").cancel(false);
    gamut.close();
    assertEquals(List.of("CancellationException"), ends);
  }

  @Test
  void theReplyThatACancellationCausesDoesNotCompleteTheFuture() {
    carts.put("warm", "up");
    for (int i = 0; i < 1_000; i++) {
      var write = carts.async().put("stuck", "v");
      carts.get("flush");
      assertTrue(write.cancel(false), "cancellation " + i);
    }
  }

  @Test
  void closingTheClientEndsWhatIsUnderWay() {
    carts.put("warm", "up");
    var write = carts.async().put("stuck", "v");
    carts.get("flush");
    gamut.close();
    assertTrue(write.isDone());
    assertEquals(List.of("Written", "Read", "Written"), ends);
  }

  @Test
  void aDefectThatEndsTheClientEndsItsCalls() {
    var write = carts.async().put("stuck", "v");
    carts.get("flush");
    world.breakLoop(new IllegalStateException("planted here"));
    assertThrows(Exception.class, write::join);
    assertEquals(List.of("Read", "BrokenException"), ends);
  }

  @Test
  void anInterruptEndsTheCallForItsCaller() throws Exception {
    Thread caller =
        Thread.ofVirtual()
            .start(
                () ->
                    assertThrows(
                        GamutException.InterruptedCallException.class,
                        () -> carts.put("stuck", "v")));
    begun.get().interrupt();
    caller.join();
    gamut.close();
    assertEquals(List.of("InterruptedCallException"), ends);
  }

  @Test
  void whatATransactionThrowsEndsIt() {
    gamut.transaction(unused -> {});
    assertThrows(
        ArithmeticException.class,
        () ->
            gamut.transaction(
                unused -> {
                  throw new ArithmeticException();
                }));
    assertEquals(List.of("ended", "ArithmeticException"), ends);
  }

  @Test
  void aListenerThatFailsHarmsNoCall() {
    IllegalStateException planted = new IllegalStateException("planted in the listener");
    CallObserver failing =
        new CallObserver() {
          @Override
          public void sent(String address) {
            throw planted;
          }

          @Override
          public void ended(@Nullable Reply reply, @Nullable Throwable failure) {
            throw planted;
          }
        };
    CallListener listener =
        new CallListener() {
          @Override
          public CallObserver begin(Call call) {
            if (call instanceof Call.Get) {
              throw planted;
            }
            return failing;
          }

          @Override
          public CallObserver beginTransaction() {
            return failing;
          }

          @Override
          public Runnable carry(Runnable work) {
            throw new NoSuchMethodError("as with another release of a library");
          }
        };
    try (Gamut other = client(listener, new ThreadWorld())) {
      Table table = other.table("carts");
      assertTrue(table.put("k", "v").isApplied());
      assertEquals("v", table.get("k").text().orElseThrow());
      assertEquals("v", table.as(Codec.text()).async().get("k").join().orElseThrow());
      other.transaction(unused -> {});
    }
  }

  /// Or the call would go by a catalog that is older than what its session has seen.
  @Test
  void anObservedCallKnowsTheLatestPartitionOfItsSession() {
    PartitionId seen = new PartitionId(7);
    LinkedHashMap<PartitionId, SessionMark> marks = new LinkedHashMap<>();
    marks.put(seen, SessionMark.of(8, 1));
    SessionMarks session = new SessionMarks(new SessionToken(HybridTime.ZERO, marks, false, false));
    Call get = new Call.Get("carts", Key.of("k"), ReadTerms.within(1_000_000).in(session));
    SessionView observed = new ObservedCalls(new Recorder()).begin(get);
    assertEquals(seen, Objects.requireNonNull(observed).latest());
  }
}
