package dev.gamut.openfeature;

import dev.gamut.client.Flags;
import dev.gamut.client.Gamut;
import dev.gamut.model.Flag;
import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.EventProvider;
import dev.openfeature.sdk.Metadata;
import dev.openfeature.sdk.ProviderEvaluation;
import dev.openfeature.sdk.ProviderEventDetails;
import dev.openfeature.sdk.Reason;
import dev.openfeature.sdk.Value;
import dev.openfeature.sdk.exceptions.ProviderNotReadyError;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An OpenFeature provider for the feature flags of a Gamut cluster. Thread-safe.
///
/// ```java
/// OpenFeatureAPI.getInstance().setProviderAndWait(new GamutProvider(gamut));
/// ```
///
/// A flag without a value is a boolean. A flag with a value evaluates to that value where it is on,
/// and to the application's default where it is off. The targeting key, such as a user ID,
/// determines the result of a percentage rollout. Without a targeting key, a flag that is on for 10
/// percent is on in one of ten clients.
///
/// If no node responds during initialization, the provider enters the `ERROR` state, and it becomes
/// ready automatically when a node responds. If the cluster becomes unreachable later, the provider
/// is `STALE` and uses the last known flags.
///
/// The provider is `STALE` after three seconds without a response. Before the flags have loaded,
/// evaluations return their defaults with `PROVIDER_NOT_READY`. The provider emits an event for
/// each state change and flag change. A number can be read as any of `int`, `long` and `double`
/// that it fits.
public final class GamutProvider extends EventProvider {
  private static final Duration READY_MAX = Duration.ofSeconds(10);

  /// The SDK notes that an initialization has failed after that has thrown. What is told sooner is
  /// overwritten.
  private static final Executor AFTER_FAILURE =
      CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS);

  private final Flags flags;
  private final Duration readyMax;
  private final AtomicBoolean isListening = new AtomicBoolean();
  private final AtomicReference<State> state = new AtomicReference<>(State.INITIALIZING);

  private enum State {
    /// The SDK tells how that ends.
    INITIALIZING,
    READY,
    FAILED,
    STALE,
    /// Nobody hears of events any more.
    SHUT_DOWN
  }

  /// Creates a provider whose initialization waits up to ten seconds for the cluster.
  ///
  /// @param gamut the client, which must remain open while the provider is in use; the provider
  ///   does not close it
  public GamutProvider(Gamut gamut) {
    this(gamut, READY_MAX);
  }

  /// Creates a provider with the given initialization timeout. See [#GamutProvider(Gamut)].
  ///
  /// @param readyMax how long initialization waits for the cluster
  public GamutProvider(Gamut gamut, Duration readyMax) {
    this.flags = gamut.flags();
    this.readyMax = readyMax;
  }

  @Override
  public Metadata getMetadata() {
    return () -> "Gamut";
  }

  /// Waits until the flags have been loaded.
  ///
  /// @throws ProviderNotReadyError if no node responds in time; the provider becomes ready
  ///   automatically when one does
  @Override
  public void initialize(EvaluationContext context) {
    if (isListening.compareAndSet(false, true)) {
      flags.onChange(this::changed);
      flags.onContact(this::contact);
    }
    state.set(State.INITIALIZING);
    if (flags.awaitReady(readyMax)) {
      state.set(State.READY);
      return;
    }
    state.set(State.FAILED);
    if (flags.isReady() && state.compareAndSet(State.FAILED, State.READY)) {
      return;
    }
    throw new ProviderNotReadyError(
        "no node returned the flags within "
            + readyMax.toMillis()
            + " ms; the provider becomes ready when a node responds");
  }

  /// Stops emitting events. The Gamut client remains open.
  @Override
  public void shutdown() {
    state.set(State.SHUT_DOWN);
    super.shutdown();
  }

  private void changed(Set<String> names) {
    if (state.get() != State.SHUT_DOWN) {
      var unused =
          emitProviderConfigurationChanged(
              ProviderEventDetails.builder().flagsChanged(List.copyOf(names)).build());
    }
  }

  private void contact(boolean isThere) {
    if (!isThere) {
      if (state.compareAndSet(State.READY, State.STALE)) {
        var unused = emitProviderStale(details("no node is reachable; using the last known flags"));
      }
    } else if (state.compareAndSet(State.STALE, State.READY)) {
      var unused = emitProviderReady(details("a node is reachable again"));
    } else if (state.compareAndSet(State.FAILED, State.READY)) {
      AFTER_FAILURE.execute(() -> emitProviderReady(details("the flags have been loaded")));
    }
  }

  private static ProviderEventDetails details(String message) {
    return ProviderEventDetails.builder().message(message).build();
  }

  @Override
  public ProviderEvaluation<Boolean> getBooleanEvaluation(
      String key, Boolean otherwise, EvaluationContext context) {
    Flag flag = flags.get(key).orElse(null);
    if (flag == null || !flag.value().isEmpty()) {
      return evaluate(key, otherwise, context, found -> found instanceof Boolean is ? is : null);
    }
    boolean isOn = isOn(flag, context);
    return found(flag, isOn, isOn);
  }

  @Override
  public ProviderEvaluation<String> getStringEvaluation(
      String key, String otherwise, EvaluationContext context) {
    return evaluate(key, otherwise, context, found -> found instanceof String text ? text : null);
  }

  @Override
  public ProviderEvaluation<Integer> getIntegerEvaluation(
      String key, Integer otherwise, EvaluationContext context) {
    return evaluate(key, otherwise, context, OpenFeatureJsonValues::integer);
  }

  @Override
  public ProviderEvaluation<Long> getLongEvaluation(
      String key, Long otherwise, EvaluationContext context) {
    return evaluate(key, otherwise, context, OpenFeatureJsonValues::longInteger);
  }

  @Override
  public ProviderEvaluation<Double> getDoubleEvaluation(
      String key, Double otherwise, EvaluationContext context) {
    return evaluate(
        key,
        otherwise,
        context,
        found -> found instanceof Number number ? Double.valueOf(number.doubleValue()) : null);
  }

  @Override
  public ProviderEvaluation<Value> getObjectEvaluation(
      String key, Value otherwise, EvaluationContext context) {
    return evaluate(key, otherwise, context, OpenFeatureJsonValues::value);
  }

  /// @param read makes the wanted type of what JSON has; null when it is another
  private <T> ProviderEvaluation<T> evaluate(
      String key, T otherwise, EvaluationContext context, Function<Object, @Nullable T> read) {
    Flag flag = flags.get(key).orElse(null);
    if (flag == null) {
      return flags.isReady()
          ? failed(otherwise, ErrorCode.FLAG_NOT_FOUND, "flag '" + key + "' does not exist")
          : failed(otherwise, ErrorCode.PROVIDER_NOT_READY, "the flags have not been loaded yet");
    }
    boolean isOn = isOn(flag, context);
    if (!isOn) {
      return ProviderEvaluation.<T>builder()
          .value(otherwise)
          .variant("off")
          .reason((flag.share() == 0 ? Reason.DISABLED : Reason.SPLIT).name())
          .build();
    }
    T value = Flags.valueOf(flag, Object.class).map(read).orElse(null);
    return value == null
        ? failed(
            otherwise,
            ErrorCode.TYPE_MISMATCH,
            "flag '" + key + "' has a value of a different type")
        : found(flag, true, value);
  }

  private boolean isOn(Flag flag, @Nullable EvaluationContext context) {
    String user = context == null ? null : context.getTargetingKey();
    return (user == null || user.isEmpty()) ? flags.isOn(flag.name()) : flag.isOn(user);
  }

  private static <T> ProviderEvaluation<T> found(Flag flag, boolean isOn, T value) {
    boolean isForAll = flag.isOn() || flag.share() == 0;
    return ProviderEvaluation.<T>builder()
        .value(value)
        .variant(isOn ? "on" : "off")
        .reason((isForAll ? Reason.STATIC : Reason.SPLIT).name())
        .build();
  }

  private static <T> ProviderEvaluation<T> failed(T otherwise, ErrorCode code, String message) {
    return ProviderEvaluation.<T>builder()
        .value(otherwise)
        .errorCode(code)
        .errorMessage(message)
        .reason(Reason.ERROR.name())
        .build();
  }
}
