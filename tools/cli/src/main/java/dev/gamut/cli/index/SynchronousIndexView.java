package dev.gamut.cli.index;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The state of a synchronous or unique index, as `gamut index list` and `gamut status` show it.
public record SynchronousIndexView(String table, IndexStatus status) {
  /// Reads the state of an index. If its progress is unavailable, the catalog's state is shown.
  static SynchronousIndexView read(
      TcpClient client, String table, SynchronousIndex index, long timeoutNanos)
      throws InterruptedException {
    Reply reply = client.ask(new IndexCall.GetStatus(table, index.index().name(), 0, timeoutNanos));
    int percent = index.state() == SynchronousIndex.State.READY ? 100 : 0;
    return new SynchronousIndexView(
        table,
        reply instanceof Reply.IndexIs(IndexStatus status)
            ? status
            : new IndexStatus(index.index(), index.isUnique(), index.state(), 0, percent, null));
  }

  /// Reads the state of the indexes that are not ready.
  ///
  /// @param only the table whose indexes to read; null for all tables
  public static List<SynchronousIndexView> unfinished(
      TcpClient client, Catalog catalog, @Nullable String only, long timeoutNanos)
      throws InterruptedException {
    List<SynchronousIndexView> views = new ArrayList<>();
    for (Table table : catalog.userTables()) {
      for (Table rows : SynchronousIndex.tablesOf(catalog, table)) {
        SynchronousIndex index = requireNonNull(SynchronousIndex.of(rows.spec()));
        if (index.state() != SynchronousIndex.State.READY
            && (only == null || only.equals(table.name()))) {
          views.add(read(client, table.name(), index, timeoutNanos));
        }
      }
    }
    return views;
  }

  public String toText() {
    return Text.format(
        "%s: %s, by %s, %s",
        status.index().name(),
        status.isUnique() ? "unique" : "synchronous",
        String.join(", ", status.index().fields()),
        stateText());
  }

  String stateText() {
    return switch (status.state()) {
      case READY -> "ready";
      case CONFLICTS ->
          "not ready, because documents conflict: see `gamut index list "
              + table
              + " --duplicates`";
      case BUILDING ->
          status.documents() == 0
              ? "building"
              : Text.format(
                  "building: %,d documents so far, %d %%", status.documents(), status.percent());
    };
  }

  public Map<String, Object> toMap() {
    return JsonFields.of(
        "table", table,
        "index", status.index().name(),
        "fields", status.index().fields(),
        "scope", status.index().scope().label(),
        "synchronous", true,
        "unique", status.isUnique(),
        "state", status.state().label(),
        "documents", status.documents(),
        "percent", status.percent());
  }
}
