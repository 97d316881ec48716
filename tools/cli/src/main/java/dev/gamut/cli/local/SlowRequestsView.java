package dev.gamut.cli.local;

import dev.gamut.admin.SlowRequests;
import dev.gamut.base.Text;
import dev.gamut.cli.data.Replies;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Level;
import dev.gamut.wire.SlowRequestDetails;
import dev.gamut.wire.SlowRequestDetails.Wait;
import java.util.List;
import java.util.Map;

/// The output of `gamut status --slow`.
record SlowRequestsView(List<SlowRequests.Entry> all) {
  private static final double MICROS_A_MILLI = 1e3;

  static SlowRequestsView of(Catalog catalog, List<Reply.MemberStatus> members) {
    return new SlowRequestsView(SlowRequests.of(catalog, members));
  }

  private static String key(SlowRequests.Entry slow) {
    return slow.key() == null ? "" : Replies.shown(slow.key());
  }

  private static String text(SlowRequests.Entry slow) {
    String details = slow.details() == null ? "" : text(slow.details());
    return Text.format(
        "%9.1f ms  %-8s  %s  %s  on %s%s",
        slow.millis(), slow.operation(), slow.table(), key(slow), slow.node(), details);
  }

  private static String text(SlowRequestDetails details) {
    String level = details.asked().equals(Level.OF_TABLE) ? "" : ", requested " + details.asked();
    String given = details.given() == null ? "" : ", served " + Text.label(details.given());
    return details.waitedFor() == null
        ? level + given
        : Text.format(
            "%s%s, waited %.1f ms for %s",
            level, given, details.waitedMicros() / MICROS_A_MILLI, text(details.waitedFor()));
  }

  private static String text(Wait wait) {
    return switch (wait) {
      case QUEUE -> "other work on the node";
      case LOCK -> "a transaction's lock";
      case LOG -> "the log commit (disk and network)";
      case REPLICAS -> "other replicas";
      case STORE -> "the store";
      case NODE -> "the node that it was forwarded to";
    };
  }

  List<String> toLines() {
    if (all.isEmpty()) {
      return List.of(
          "no request took 10 ms or more in the last ten minutes, among the tables that you"
              + " can read");
    }
    return all.stream().map(SlowRequestsView::text).toList();
  }

  List<Map<String, Object>> toList() {
    return all.stream().map(slow -> slow.toMap(key(slow))).toList();
  }
}
