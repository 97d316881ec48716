package dev.gamut.spring;

import dev.gamut.client.CallListener;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/// Provides a [Gamut] client with a health indicator and metrics. See
/// `docs/how-to/integrate/spring-boot.md`.
@AutoConfiguration
@EnableConfigurationProperties(GamutProperties.class)
public final class GamutAutoConfiguration {
  // Before Spring Boot 3.5, @ConditionalOnBooleanProperty would be ignored without an error.
  @Bean
  @ConditionalOnMissingBean
  @ConditionalOnProperty(name = "gamut.embedded.enabled", havingValue = "true")
  EmbeddedCluster gamutEmbeddedCluster(GamutProperties properties) {
    if (Runtime.version().feature() < 25) {
      throw new IllegalStateException(
          "gamut.embedded.enabled requires Java 25; run the tests on it, or connect to a cluster");
    }
    return Gamut.embedded(EmbeddedConfig.inMemory().withNodes(properties.embedded().nodes()));
  }

  @Bean
  @ConditionalOnMissingBean
  Gamut gamut(
      GamutProperties properties,
      Environment environment,
      Optional<EmbeddedCluster> embedded,
      ObjectProvider<CallListener> listeners,
      ObjectProvider<GamutOptionsCustomizer> customizers) {
    // GamutProperties is a released record, so it cannot gain a component.
    boolean isStrict =
        Binder.get(environment).bind("gamut.strict-transactions", Boolean.class).orElse(false);
    ClientOptions options =
        properties.options(embedded.orElse(null)).withStrictTransactions(isStrict);
    for (GamutOptionsCustomizer customizer : customizers.orderedStream().toList()) {
      options = customizer.customize(options);
    }
    // A customizer may set a listener that is also a bean.
    List<CallListener> all =
        Stream.concat(listeners.orderedStream(), options.callListener().stream())
            .distinct()
            .toList();
    if (!all.isEmpty()) {
      options = options.withCallListener(all.size() == 1 ? all.getFirst() : new CallListeners(all));
    }
    return Gamut.connect(options);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  @ConditionalOnEnabledHealthIndicator("gamut")
  static final class HealthConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "gamutHealthIndicator")
    HealthIndicator gamutHealthIndicator(ObjectProvider<Gamut> clients) {
      return new GamutHealthIndicator(clients.orderedStream().toList());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterRegistry.class)
  static final class MetricsConfiguration {
    /// A binder receives the registry late, so that a meter may depend on the client.
    @Bean
    CallTimers gamutCallTimers() {
      return new CallTimers();
    }
  }
}
