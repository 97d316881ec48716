package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JournalRecordFragmentsTest {
  private static final Bytes RECORD = Bytes.utf8("0123456789".repeat(10));
  private static final List<Bytes> FRAGMENTS = JournalRecordFragments.split(RECORD, 64);

  @Test
  void onlyARecordThatExceedsAnEntryIsSplit() {
    assertEquals(List.of(RECORD), JournalRecordFragments.split(RECORD, 110));
    assertEquals(Bytes.wrap(new byte[] {5, 100, 96, '6', '7', '8', '9'}), FRAGMENTS.getLast());
  }

  @Test
  void recoverySkipsARecordWithoutItsStartOrEnd() {
    Bytes empty = new LeaderlessLogRecord.Merge(List.of()).encode();
    for (int cut = 1; cut < FRAGMENTS.size(); cut++) {
      List<Bytes> log = new ArrayList<>(FRAGMENTS.subList(cut, FRAGMENTS.size()));
      log.addAll(FRAGMENTS.subList(0, cut));
      log.addAll(FRAGMENTS);
      log.addAll(FRAGMENTS.subList(0, cut));
      List<LogEntry> recovered = new ArrayList<>();
      JournalRecordFragments reader = new JournalRecordFragments(log.size(), recovered::add);
      for (int i = 0; i < log.size(); i++) {
        reader.accept(entry(i + 1, log.get(i)));
      }
      assertEquals(List.of(entry(log.size() - cut, RECORD), entry(log.size(), empty)), recovered);
    }
  }

  private static LogEntry entry(int index, Bytes payload) {
    return new LogEntry(index, 1, HybridTime.ZERO, payload);
  }
}
