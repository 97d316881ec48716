package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.model.Catalog;
import dev.gamut.model.Flag;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client's cached view of the cluster's feature flags. Evaluating a flag sends no request.
/// Changes arrive within a second, and while the cluster is unreachable, the last known flags
/// apply. Thread-safe.
///
/// ```java
/// if (gamut.flags().isOn("feed-images", user)) { … }
/// ```
///
/// The first evaluation waits for the cluster, at most for the client's default deadline. If no
/// node responds, the client uses the flags that it already knows. If it knows none, it logs a
/// warning and treats all flags as off until a node responds. See [#isReady].
public final class Flags {
  private static final System.Logger LOG = System.getLogger(Gamut.class.getName());

  private final Gamut gamut;
  private final Watch watch;
  private final AtomicBoolean isListening = new AtomicBoolean();
  private final String program = UUID.randomUUID().toString();

  /// Released when the flags have been loaded or the client has ended.
  private final CountDownLatch heard = new CountDownLatch(1);

  private final AtomicBoolean isToldUnknown = new AtomicBoolean();
  private final ClientListenerDispatcher<Set<String>> listeners = new ClientListenerDispatcher<>();
  private final ClientListenerDispatcher<Boolean> contacts = new ClientListenerDispatcher<>();
  private final AtomicLong firstAskedNanos = new AtomicLong();
  private volatile Map<String, Flag> known = Map.of();
  private volatile boolean isKnown;
  private volatile boolean isReady;

  /// Has somebody hear each catalog from then on, and whether the cluster is in reach.
  interface Watch {
    void begin(Consumer<Catalog> news, Consumer<Boolean> contact);
  }

  Flags(Gamut gamut, Watch watch) {
    this.gamut = gamut;
    this.watch = watch;
  }

  Flags listening() {
    if (!isListening.get() && isListening.compareAndSet(false, true)) {
      watch.begin(this::take, this::contact);
      CompletableFuture<Void> ended = new CompletableFuture<>();
      gamut.resources.add(
          ended,
          ending -> {
            heard.countDown();
            ended.complete(null);
          });
    }
    return this;
  }

  private void contact(boolean isThere) {
    if (isThere) {
      isReady = true;
      heard.countDown();
    }
    contacts.publish(isThere);
  }

  /// Hears each catalog, on the client's loop.
  private void take(Catalog catalog) {
    Map<String, Flag> before = known;
    Map<String, Flag> now = catalog.flags();
    known = now;
    isKnown = true;
    if (!now.equals(before)) {
      Set<String> changed = new HashSet<>(before.keySet());
      changed.addAll(now.keySet());
      changed.removeIf(name -> isSame(before.get(name), now.get(name)));
      listeners.publish(Set.copyOf(changed));
    }
  }

  private static boolean isSame(@Nullable Flag before, @Nullable Flag now) {
    return before != null && now != null && before.saysTheSameAs(now);
  }

  /// Returns whether a flag is on for this client. A flag that is on for 10 percent is on in one of
  /// ten clients. An unknown flag is off.
  public boolean isOn(String flag) {
    return isOn(flag, program);
  }

  /// Returns whether a flag is on for the given key, such as a user ID. All clients get the same
  /// result for a key. An unknown flag is off.
  public boolean isOn(String flag, String key) {
    requireGiven(key, "key");
    Flag found = find(flag);
    return found != null && found.isOn(key);
  }

  /// Returns a flag's value, decoded with [Codec#json], if the flag is on for the given key. The
  /// result is empty if the flag is off, is unknown or has no value.
  public <T> Optional<T> value(String flag, String key, Class<T> type) {
    requireGiven(key, "key");
    requireGiven(type, "type");
    Flag found = find(flag);
    return found != null && found.isOn(key) ? valueOf(found, type) : Optional.empty();
  }

  /// Returns a flag's value, decoded from JSON, whether or not the flag is on. The result is empty
  /// if the flag has no value.
  public static <T> Optional<T> valueOf(Flag flag, Class<T> type) {
    requireGiven(flag, "flag");
    requireGiven(type, "type");
    return flag.value().isEmpty()
        ? Optional.empty()
        : Optional.of(
            Codec.json(type).decode(new Value(Value.Kind.DOCUMENT, Bytes.utf8(flag.value()))));
  }

  /// Returns the flag with the given name, or empty if it does not exist.
  public Optional<Flag> get(String flag) {
    return Optional.ofNullable(find(flag));
  }

  /// Returns all flags, keyed and sorted by name.
  public Map<String, Flag> byName() {
    awaitFirst();
    return known;
  }

  /// Returns whether the flags have been loaded from the cluster since this client subscribed to
  /// them.
  public boolean isReady() {
    return isReady;
  }

  /// Registers a listener for connectivity changes. It receives `false` when no node has responded
  /// for several seconds, so that the flags may be stale. It receives `true` on the first contact
  /// and whenever contact is restored. The listener runs on the client's own thread and must not
  /// block.
  public void onContact(Consumer<Boolean> listener) {
    contacts.add(requireGiven(listener, "listener"));
  }

  /// Waits until the flags have been loaded from the cluster.
  ///
  /// @return whether they were loaded within the given time
  public boolean awaitReady(Duration time) {
    ClientOptions.requireTime(time, "time");
    if (!isReady) {
      gamut.requireOtherThread();
    }
    return await(time.toNanos());
  }

  /// Creates or replaces a flag. The change is visible to this client when the method returns.
  ///
  /// ```java
  /// gamut.flags().set(Flag.on("feed-images", 10));    // for 10 percent
  /// ```
  public void set(Flag flag) {
    requireGiven(flag, "flag");
    gamut.change(new CatalogChange.SetFlag(flag));
  }

  /// Removes a flag. Does nothing if the flag does not exist.
  public void remove(String flag) {
    requireGiven(flag, "flag");
    gamut.change(new CatalogChange.RemoveFlag(flag));
  }

  /// Registers a listener that receives the names of changed flags. When the flags are first
  /// loaded, it receives all names. The listener runs on the client's own thread and must not
  /// block.
  public void onChange(Consumer<Set<String>> listener) {
    listeners.add(requireGiven(listener, "listener"));
  }

  private @Nullable Flag find(String flag) {
    requireGiven(flag, "flag");
    awaitFirst();
    Flag found = known.get(flag);
    if (!isKnown && isToldUnknown.compareAndSet(false, true)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "flag ''{0}'' was evaluated before the flags were loaded; all flags are"
              + " treated as off until a node responds",
          flag);
    }
    return found;
  }

  /// Nobody waits again once the time of a call has passed since the first question.
  private void awaitFirst() {
    if (heard.getCount() > 0 && !gamut.world().loop().isCurrent()) {
      long now = System.nanoTime();
      firstAskedNanos.compareAndSet(0, now);
      await(gamut.deadline().toNanos() - (now - firstAskedNanos.get()));
    }
  }

  private boolean await(long nanos) {
    try {
      return heard.await(nanos, TimeUnit.NANOSECONDS) && isReady;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return isReady();
    }
  }
}
