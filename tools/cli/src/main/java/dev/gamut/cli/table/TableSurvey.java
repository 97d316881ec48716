package dev.gamut.cli.table;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.SliceScan.Slice;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.KeySample;
import dev.gamut.model.Level;
import dev.gamut.wire.RequestIntent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Scans a table before an online migration, to find the keys that divide it into ranges of similar
/// item counts, and the values that the target table cannot store.
final class TableSurvey {
  private static final int PAGE_COUNT = 10_000;
  private static final int PAGE_SIZE = 1 << 20;

  private final ItemConversion conversion;
  private final KeySample sample = new KeySample();
  private long leftOver;
  private @Nullable Key firstLeftOver;

  private TableSurvey(ItemConversion conversion) {
    this.conversion = conversion;
  }

  static TableSurvey of(
      TcpClient client, ItemConversion conversion, long timeoutNanos, OutputOptions output)
      throws InterruptedException {
    TableSurvey survey = new TableSurvey(conversion);
    String table = conversion.from().name();
    Bytes resume = null;
    do {
      Call.Scan scan =
          new Call.Scan(
              table,
              new ScanRange.All(),
              new PageRequest(PAGE_COUNT, PAGE_SIZE, resume),
              new ReadTerms(Level.eventual(), false, timeoutNanos)
                  .withIntent(RequestIntent.INTERNAL));
      Reply.Page page =
          client.ask(new SliceScan(scan, Slice.ALL, !conversion.mayLeaveOver()), Reply.Page.class);
      page.rows().forEach(survey::add);
      resume = page.resume();
      if (resume != null && survey.sample.count() >= PAGE_COUNT) {
        output.progressInPlace(table + ": scanned " + Text.count(survey.sample.count(), "item"));
      }
    } while (resume != null);
    output.endProgress();
    return survey;
  }

  private void add(Reply.Row row) {
    if (conversion.mayLeaveOver()
        && !conversion.of(row.item(), 0).leftOver().isEmpty()
        && leftOver++ == 0) {
      firstLeftOver = row.key();
    }
    sample.add(row.key());
  }

  /// How many keys have values that are left over.
  long leftOver() {
    return leftOver;
  }

  @Nullable Key firstLeftOver() {
    return firstLeftOver;
  }

  /// The partition keys where ranges divide, rising: fewer where there are fewer keys.
  List<Bytes> cuts(int parts) {
    return sample.splitPoints(parts);
  }
}
