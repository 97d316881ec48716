package dev.gamut.kafka;

import dev.gamut.base.Release;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.FollowedTables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;

/// A Kafka Connect source that publishes a snapshot of some tables, and then their changes. See
/// `docs/how-to/integrate/kafka.md`.
public final class GamutSourceConnector extends SourceConnector {
  private Map<String, String> properties = Map.of();

  @Override
  public String version() {
    return Release.CURRENT.toString();
  }

  @Override
  public ConfigDef config() {
    return SourceConfig.definition();
  }

  @Override
  public Class<? extends Task> taskClass() {
    return GamutSourceTask.class;
  }

  /// Also checks that the tables can be read and have change feeds.
  @Override
  public Config validate(Map<String, String> given) {
    return ConnectionConfig.withClusterCheck(
        super.validate(given),
        given,
        gamut ->
            new SourceConfig(given)
                .tables().stream().flatMap(name -> problem(gamut.table(name)).stream()).toList());
  }

  private static Optional<String> problem(Table table) {
    String fault = FollowedTables.fault(table.spec());
    if (fault == null) {
      // Unlike its definition, the feed requires the read privilege.
      table.changes(ChangePosition.NOW).close();
    }
    return Optional.ofNullable(fault);
  }

  @Override
  public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> given) {
    SourceConfig config = new SourceConfig(given);
    try (Gamut gamut = config.connect()) {
      boolean isOrdered =
          config.tables().stream()
              .allMatch(name -> gamut.table(name).spec().strategy().ordersWrites());
      return isOrdered ? ExactlyOnceSupport.SUPPORTED : ExactlyOnceSupport.UNSUPPORTED;
    }
  }

  /// Needs no node, because Kafka Connect does not restart a connector that fails to start.
  @Override
  public void start(Map<String, String> given) {
    properties = new HashMap<>(given);
  }

  /// Needs no node, because all connectors of a worker share the thread that calls this method.
  @Override
  public List<Map<String, String>> taskConfigs(int count) {
    List<Map<String, String>> tasks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Map<String, String> task = new HashMap<>(properties);
      task.put(SourceConfig.TASK_NUMBER, String.valueOf(i));
      task.put(SourceConfig.TASK_COUNT, String.valueOf(count));
      tasks.add(task);
    }
    return tasks;
  }

  @Override
  public void stop() {}
}
