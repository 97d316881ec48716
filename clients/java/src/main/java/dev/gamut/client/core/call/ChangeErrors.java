package dev.gamut.client.core.call;

import dev.gamut.base.Text;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;

/// The failures that a [ChangeReader] reports.
final class ChangeErrors {
  private ChangeErrors() {}

  /// @param trouble why a partition was not reached; empty if that is unknown
  static Reply unresponsive(String table, String trouble) {
    return Reply.Failed.of(
        Failure.Reason.UNAVAILABLE,
        Text.format(
            "some partitions of table %s did not report whether they have changes%s",
            table, trouble.isEmpty() ? "" : ": " + trouble));
  }

  static Reply dropped(String table) {
    return Reply.Failed.of(Failure.Reason.NO_SUCH_TABLE, "table " + table + " was dropped");
  }

  static Reply received(String what) {
    return Reply.Failed.of(Failure.Reason.UNAVAILABLE, "a node sent " + what);
  }

  static Reply noSuchPartition(String table, int partition, int count) {
    return Reply.Failed.of(
        Failure.Reason.BAD_REQUEST,
        Text.format(
            "table %s has no partition %d: it has %d, numbered from 0", table, partition, count));
  }

  static Reply repartitioned(String table, int partition, ChangePosition start) {
    return gone(
        Text.format(
            "partition %d of table %s has been read to its end, and the table has been"
                + " repartitioned; finish reading all old partitions, then read each new partition"
                + " from its start, at %s",
            partition, table, start),
        start);
  }

  static Reply restored(String table, ChangePosition start) {
    return gone(
        Text.format(
            "table %s was restored from a backup after this position; read the table again;"
                + " changes since the restore start at %s",
            table, start),
        start);
  }

  static Reply expired(String table, ChangePosition oldest) {
    return gone(
        Text.format(
            "table %s no longer retains the changes after this position; the oldest retained"
                + " position is %s",
            table, oldest),
        oldest);
  }

  private static Reply gone(String message, ChangePosition oldest) {
    return new Reply.ChangesGone(new Failure(Failure.Reason.CHANGES_GONE, message), oldest);
  }
}
