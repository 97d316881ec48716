package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.architecture.Sources.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Words that mean that something was left lying about.
final class ForbiddenTextRules {
  @Test
  void noUnfinishedWorkIsLeftInTheSources() {
    refuse("(?-i)\\b(TODO|FIXME|XXX|HACK)\\b", _ -> true);
  }

  @Test
  void noPathOfSomeonesMachine() {
    refuse("(?<![\\w.<])/(work|root|Users|home/(?!linuxbrew))/?[\\w.]*", _ -> true);
  }

  @Test
  void testsDoNotSleep() {
    refuse("Thread\\.sleep|TimeUnit\\.\\w+\\.sleep", ForbiddenTextRules::isTest);
  }

  /// What lives in real time: processes that are killed or run out of disk, the load on them,
  /// stalled sockets, and the restore points that nodes take every ten seconds.
  private static final List<String> REAL_TIME =
      List.of(
          "/RealProcessesTest.java",
          "/RecordedLoad.java",
          "/FullDiskTest.java",
          "/JoiningNodesTest.java",
          "/ScheduleTest.java",
          "/ScheduleHealthTest.java",
          "/S3TransfersTest.java",
          "/DisasterRecoveryTest.java",
          "/BulkLoad.java",
          "/Leaders.java");

  /// A benchmark is no test: it runs by hand, and for as long as it is told.
  private static boolean isTest(Source source) {
    return source.isTest()
        && !source.path().endsWith("Benchmark.java")
        && REAL_TIME.stream().noneMatch(source.path()::endsWith);
  }

  /// This class has to name what it refuses, so it does not look at itself.
  private static void refuse(String expression, Predicate<Source> where) {
    Pattern pattern = Pattern.compile(expression);
    List<String> found = new ArrayList<>();
    for (Source source : Sources.all()) {
      if (!where.test(source) || source.path().endsWith("/architecture/ForbiddenTextRules.java")) {
        continue;
      }
      for (int i = 0; i < source.lines().size(); i++) {
        if (pattern.matcher(source.lines().get(i)).find()) {
          found.add(source.path() + ":" + (i + 1) + ": " + source.lines().get(i).strip());
        }
      }
    }
    assertEquals(List.of(), found);
  }
}
