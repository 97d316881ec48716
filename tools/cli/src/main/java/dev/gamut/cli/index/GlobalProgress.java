package dev.gamut.cli.index;

import dev.gamut.base.JsonFields;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.Replies;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.jobs.lease.BackfillProgress;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How far a global index is behind its table.
///
/// @param knownMillis up to when it has all changes; 0 while it is built
/// @param building how far that is; null when it is built or nothing is known
record GlobalProgress(IndexSpec index, long knownMillis, @Nullable BackfillProgress building) {
  /// While nothing changes an index says every five seconds that it has everything.
  private static final long QUIET_MILLIS = 8_000;

  static GlobalProgress read(
      TcpClient client, String table, IndexSpec index, ConnectionOptions connection)
      throws InterruptedException {
    String rows = GlobalIndex.tableName(table, index.name());
    ReadTerms terms = ReadTerms.within(connection.timeoutNanos());
    Reply reply = client.ask(new Call.Get(rows, IndexRows.STATE, terms));
    try {
      if (reply instanceof Reply.Read read) {
        IndexState state = IndexState.of(read.item());
        return state.position() == null
            ? new GlobalProgress(index, 0, building(client, rows, terms, state.build()))
            : new GlobalProgress(index, state.knownMillis(), null);
      }
    } catch (MalformedException e) {
      return new GlobalProgress(index, 0, null);
    }
    throw Replies.unexpected(reply);
  }

  private static @Nullable BackfillProgress building(
      TcpClient client, String rows, ReadTerms terms, long build)
      throws InterruptedException, MalformedException {
    Reply reply = client.ask(new Call.Get(rows, IndexRows.PROGRESS, terms));
    BackfillProgress found =
        reply instanceof Reply.Read(Item item, _) && item != null
            ? BackfillProgress.of(item.single().value().bytes())
            : null;
    return found != null && found.build() == build ? found : null;
  }

  private boolean isBuilt() {
    return knownMillis != 0;
  }

  String toText() {
    String what = index.name() + ": global, by " + String.join(", ", index.fields());
    long millis = System.currentTimeMillis() - knownMillis;
    if (!isBuilt()) {
      return what + ", building" + progress();
    }
    return millis <= QUIET_MILLIS
        ? what + ", ready"
        : what + Text.format(", behind by %.0f s", millis / 1e3);
  }

  private String progress() {
    if (building == null) {
      return "";
    }
    int percent = building.permille() / 10;
    return Text.format(": %,d documents so far", building.documents())
        + (percent == 0 ? "" : Text.format(", %d %%", percent));
  }

  Map<String, Object> toMap() {
    return JsonFields.of(
        "index",
        index.name(),
        "fields",
        index.fields(),
        "scope",
        index.scope().label(),
        "state",
        isBuilt() ? "ready" : "building",
        "documents",
        building == null ? JsonFields.NONE : building.documents(),
        "knownUntilMillis",
        knownMillis);
  }
}
