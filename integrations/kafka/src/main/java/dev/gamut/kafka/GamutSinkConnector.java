package dev.gamut.kafka;

import dev.gamut.base.Release;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.sink.SinkConnector;

/// A Kafka Connect sink that upserts and deletes items by the keys of its records. See
/// `docs/how-to/integrate/kafka.md`.
public final class GamutSinkConnector extends SinkConnector {
  private Map<String, String> properties = Map.of();

  @Override
  public String version() {
    return Release.CURRENT.toString();
  }

  @Override
  public ConfigDef config() {
    return SinkConfig.definition();
  }

  @Override
  public Class<? extends Task> taskClass() {
    return GamutSinkTask.class;
  }

  /// Also checks that the cluster is reachable, because tasks would wait for it indefinitely.
  @Override
  public Config validate(Map<String, String> given) {
    return ConnectionConfig.withClusterCheck(
        super.validate(given),
        given,
        gamut -> {
          var unused = gamut.catalog();
          return List.of();
        });
  }

  @Override
  public void start(Map<String, String> given) {
    properties = new HashMap<>(given);
  }

  @Override
  public List<Map<String, String>> taskConfigs(int count) {
    return Collections.nCopies(count, properties);
  }

  @Override
  public void stop() {}
}
