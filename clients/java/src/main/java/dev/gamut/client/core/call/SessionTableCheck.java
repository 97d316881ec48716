package dev.gamut.client.core.call;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.operation.CatalogView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prevents a session from going back to a table that has been replaced. That could happen if the
/// session has used the new table through another client, and this client's catalog is outdated.
final class SessionTableCheck {
  private SessionTableCheck() {}

  /// Records the cluster and the tables of a call in its session.
  static void enter(Call call, CatalogView view) {
    SessionView session = sessionOf(call);
    if (session == null) {
      return;
    }
    session.enter(view.catalog().instance());
    for (String name : tablesOf(call)) {
      CatalogView.TableView table = view.table(name);
      if (table != null) {
        session.sawTable(table.table());
      }
    }
  }

  /// Returns why a catalog is too old for the session of a call, or null.
  static Reply.@Nullable Failed refusal(Call call, CatalogView view) {
    SessionView session = sessionOf(call);
    if (session == null) {
      return null;
    }
    for (String name : tablesOf(call)) {
      if (view.isOutdatedFor(session, name)) {
        return Reply.Failed.of(
            Failure.Reason.UNAVAILABLE,
            "not sent: the session may have used a newer table named "
                + name
                + " than the reachable nodes know; retry later, or use another node");
      }
    }
    return null;
  }

  private static @Nullable SessionView sessionOf(Call call) {
    return switch (call) {
      case Call.Named named -> sessionOf(named.write());
      case Call.ItemRead read -> read.terms().session();
      case Call.ItemWrite write -> write.terms().session();
      default -> null;
    };
  }

  private static List<String> tablesOf(Call call) {
    return switch (call) {
      case Call.Named named -> tablesOf(named.write());
      case Call.Transact transact ->
          transact.parts().stream().map(Call.Part::table).distinct().toList();
      case Call.OfTable of -> List.of(of.table());
      default -> List.of();
    };
  }
}
