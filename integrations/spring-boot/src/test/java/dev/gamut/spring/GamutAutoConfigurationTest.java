package dev.gamut.spring;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.CallListener;
import dev.gamut.client.CallObserver;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.core.Call;
import dev.gamut.model.TableSpec;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

final class GamutAutoConfigurationTest {
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(GamutAutoConfiguration.class));

  @Test
  void embeddedNodesServeTheClientItsMetricsAndItsHealth() {
    List<String> traced = new ArrayList<>();
    CallListener tracer = onTransaction(() -> (reply, failure) -> traced.add("transaction"));
    runner
        .withPropertyValues("gamut.embedded.enabled=true")
        .withBean(CallListener.class, () -> tracer)
        .run(
            context -> {
              MeterRegistry registry = new SimpleMeterRegistry();
              context.getBean(MeterBinder.class).bindTo(registry);
              Gamut gamut = context.getBean(Gamut.class);
              Table stock = gamut.openTable(TableSpec.consensus("stock"));
              assertTrue(stock.put("tv", "1").isApplied());
              assertFalse(stock.put("tv", "2", WriteOptions.ifAbsent()).isApplied());
              gamut.transaction(tx -> tx.in(stock).delete("tv"));
              assertEquals(
                  1,
                  registry
                      .get("gamut.client.calls")
                      .tags("table", "stock", "outcome", "condition_not_met")
                      .timer()
                      .count());
              assertEquals(
                  1,
                  registry
                      .get("gamut.client.calls")
                      .tags("operation", "transaction", "outcome", "success")
                      .timer()
                      .count());
              assertEquals(List.of("transaction"), traced);
              assertEquals(Status.UP, status(context));
              context.getBean(EmbeddedCluster.class).stop(1);
              assertEquals(Status.DOWN, status(context));
            });
  }

  /// An import makes Spring resolve the annotations with the class loader of the context.
  @ImportAutoConfiguration(GamutAutoConfiguration.class)
  static final class Application {}

  @Test
  void noNodesAreEmbeddedWithoutTheClassesThatSpringBoot34Lacks() {
    try (EmbeddedCluster cluster = Gamut.embedded()) {
      new ApplicationContextRunner()
          .withClassLoader(
              new FilteredClassLoader(ConditionalOnBooleanProperty.class, HealthIndicator.class))
          .withUserConfiguration(Application.class)
          .withPropertyValues("gamut.addresses=" + cluster.addresses().getFirst())
          .run(
              context ->
                  assertEquals(
                      cluster.client().catalog().cluster(),
                      context.getBean(Gamut.class).catalog().cluster()));
    }
  }

  private static Status status(ApplicationContext context) {
    return requireNonNull(context.getBean(HealthIndicator.class).health()).getStatus();
  }

  @Test
  void anApplicationWithoutActuatorConnectsByItsProperties() {
    try (EmbeddedCluster cluster = Gamut.embedded()) {
      List<Duration> deadlines = new ArrayList<>();
      GamutOptionsCustomizer customizer =
          options -> {
            deadlines.add(options.deadline());
            return options;
          };
      runner
          .withClassLoader(new FilteredClassLoader(HealthIndicator.class, MeterRegistry.class))
          .withBean(GamutOptionsCustomizer.class, () -> customizer)
          .withPropertyValues(
              "gamut.addresses=" + cluster.addresses().getFirst(), "gamut.deadline=3s")
          .run(
              context -> {
                assertEquals(List.of(), context.getBean(Gamut.class).tables());
                assertFalse(context.containsBean("gamutHealthIndicator"));
              });
      assertEquals(List.of(Duration.ofSeconds(3)), deadlines);
    }
  }

  @Test
  void aPropertyEnablesStrictTransactions() {
    runner
        .withPropertyValues("gamut.embedded.enabled=true", "gamut.strictTransactions=true")
        .run(
            context -> {
              Gamut gamut = context.getBean(Gamut.class);
              assertThrows(
                  IllegalStateException.class,
                  () -> gamut.transaction(tx -> gamut.table("stock").get("tv")));
            });
  }

  @Test
  void theHealthIndicatorCanBeDisabled() {
    ApplicationContextRunner off =
        runner.withPropertyValues(
            "gamut.embedded.enabled=true", "management.health.defaults.enabled=false");
    off.run(context -> assertFalse(context.containsBean("gamutHealthIndicator")));
    runner
        .withPropertyValues("gamut.embedded.enabled=true", "management.health.gamut.enabled=off")
        .run(context -> assertFalse(context.containsBean("gamutHealthIndicator")));
    off.withPropertyValues("management.health.gamut.enabled=true")
        .run(context -> assertTrue(context.containsBean("gamutHealthIndicator")));
  }

  private static CallListener onTransaction(Supplier<CallObserver> begin) {
    return new CallListener() {
      @Override
      public @Nullable CallObserver begin(Call call) {
        return null;
      }

      @Override
      public CallObserver beginTransaction() {
        return begin.get();
      }
    };
  }

  @Test
  void metricsSurviveFailingListenersAndTheListenerOfACustomizer() {
    List<String> traced = new ArrayList<>();
    CallListener tracer =
        onTransaction(
            () ->
                (reply, failure) -> {
                  traced.add("ended");
                  throw new IllegalStateException("at the end");
                });
    runner
        .withPropertyValues("gamut.embedded.enabled=true")
        .withBean(
            CallListener.class,
            () ->
                onTransaction(
                    () -> {
                      throw new IllegalStateException("at the start");
                    }))
        .withBean(GamutOptionsCustomizer.class, () -> options -> options.withCallListener(tracer))
        .run(
            context -> {
              MeterRegistry registry = new SimpleMeterRegistry();
              context.getBean(MeterBinder.class).bindTo(registry);
              Gamut gamut = context.getBean(Gamut.class);
              Table stock = gamut.openTable(TableSpec.consensus("stock").withPartitions(1));
              gamut.transaction(tx -> tx.in(stock).delete("tv"));
              assertEquals(
                  1,
                  registry
                      .get("gamut.client.calls")
                      .tags("operation", "transaction")
                      .timer()
                      .count());
              assertEquals(List.of("ended"), traced);
            });
  }

  @Test
  void aLongDeadlineRaisesTheMaximum() {
    runner
        .withPropertyValues("gamut.embedded.enabled=true", "gamut.deadline=10m")
        .run(context -> assertEquals(List.of(), context.getBean(Gamut.class).tables()));
  }

  @Test
  void aTokenIsNeverSentWithoutTls() {
    runner
        .withPropertyValues("gamut.token=secret")
        .run(
            context ->
                assertTrue(
                    String.valueOf(context.getStartupFailure())
                        .contains("gamut.token requires gamut.credentials")));
  }
}
