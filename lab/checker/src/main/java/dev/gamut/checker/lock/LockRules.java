package dev.gamut.checker.lock;

import dev.gamut.base.Text;
import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.anomaly.OperationDescriptions;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.lock.LockHistoryReader.Grant;
import dev.gamut.checker.lock.LockHistoryReader.LockHistory;
import dev.gamut.checker.lock.LockHistoryReader.TokenUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a lock with a lease and fencing tokens promises. Of each rule the first breach is told.
final class LockRules {
  private static final String CONCURRENT_HOLDERS = "concurrent-holders";
  private static final int HOLDERS_TOLD = 3;

  private final LockHistory lock;
  private final int permits;
  private final String name;

  /// An anomaly, and the event with which it was there.
  record Breach(int event, Anomaly anomaly) {}

  private LockRules(LockHistory lock, int permits) {
    this.lock = lock;
    this.permits = permits;
    this.name = lock.key() == null ? "the lock" : OperationDescriptions.name(lock.key());
  }

  static List<Breach> broken(LockHistory lock, int permits) {
    LockRules rules = new LockRules(lock, permits);
    return Stream.of(
            rules.tooManyHolders(), rules.repeatedToken(), rules.fallingToken(), rules.staleWrite())
        .filter(Objects::nonNull)
        .toList();
  }

  private @Nullable Breach tooManyHolders() {
    List<Grant> grants = new ArrayList<>(lock.grants());
    grants.sort(Comparator.comparingInt(Grant::heldFrom));
    PriorityQueue<Grant> holders = new PriorityQueue<>(Comparator.comparingInt(Grant::heldTo));
    for (Grant grant : grants) {
      while (!holders.isEmpty() && holders.element().heldTo() < grant.heldFrom()) {
        holders.remove();
      }
      if (holders.size() == permits) {
        Anomaly anomaly =
            permits == 1 ? twoHolders(holders.element(), grant) : oneMore(holders, grant);
        return new Breach(grant.heldFrom(), anomaly);
      }
      holders.add(grant);
    }
    return null;
  }

  private Anomaly twoHolders(Grant holder, Grant second) {
    TokenUse first = holder.acquire();
    Operation end = holder.end();
    String sentence =
        Text.format(
            "%s while %s held it with token %d%s and %s",
            got(second.acquire()),
            session(first),
            first.token(),
            where(first),
            end == null ? "never released it" : later(end) + OperationDescriptions.where(end));
    List<Operation> operations = new ArrayList<>();
    operations.add(first.operation());
    operations.add(second.acquire().operation());
    if (end != null) {
      operations.add(end);
    }
    return new Anomaly(CONCURRENT_HOLDERS, sentence, operations, List.of());
  }

  private static String later(Operation end) {
    return switch (end.function()) {
      case "release" -> "released it only later";
      case "lost" -> "learned only later that its lease had expired";
      default -> "continued until its " + end.function();
    };
  }

  private Anomaly oneMore(PriorityQueue<Grant> holders, Grant last) {
    List<TokenUse> before =
        holders.stream()
            .map(Grant::acquire)
            .sorted(Comparator.comparingInt(TokenUse::ended))
            .toList();
    List<String> told = new ArrayList<>();
    for (TokenUse each : before.subList(0, Math.min(HOLDERS_TOLD, before.size()))) {
      told.add(session(each) + where(each));
    }
    if (before.size() > HOLDERS_TOLD) {
      told.add(Text.format("%,d more", before.size() - HOLDERS_TOLD));
    }
    String sentence =
        Text.format(
            "%s while all %,d permits were held: by %s",
            got(last.acquire()), permits, String.join(", ", told));
    Stream<TokenUse> all = Stream.concat(before.stream(), Stream.of(last.acquire()));
    return new Anomaly(
        CONCURRENT_HOLDERS, sentence, all.map(TokenUse::operation).toList(), List.of());
  }

  private @Nullable Breach repeatedToken() {
    Map<Long, TokenUse> first = new HashMap<>();
    for (Grant grant : lock.grants()) {
      TokenUse again = grant.acquire();
      TokenUse before = first.putIfAbsent(again.token(), again);
      if (before != null) {
        String sentence =
            got(again) + ", which " + session(before) + " had already received" + where(before);
        return new Pair(before, again).breach("repeated-token", sentence);
      }
    }
    return null;
  }

  private @Nullable Breach fallingToken() {
    Pair fall = firstFall(lock.grants().stream().map(Grant::acquire).toList());
    if (fall == null) {
      return null;
    }
    TokenUse higher = fall.first();
    String before = session(higher) + " had received token " + higher.token() + where(higher);
    return fall.breach("falling-token", got(fall.second()) + " after " + before);
  }

  /// With several holders an older token may still be a valid one.
  private @Nullable Breach staleWrite() {
    Pair fall = permits == 1 ? firstFall(lock.writes()) : null;
    if (fall == null) {
      return null;
    }
    TokenUse stale = fall.second();
    TokenUse higher = fall.first();
    return fall.breach(
        "stale-write",
        Text.format(
            "the resource of %s accepted a write from %s with token %d%s after one from %s"
                + " with token %d%s",
            name,
            session(stale),
            stale.token(),
            where(stale),
            session(higher),
            higher.token(),
            where(higher)));
  }

  /// Two uses of tokens that contradict each other.
  private record Pair(TokenUse first, TokenUse second) {
    Breach breach(String name, String sentence) {
      return new Breach(
          second.ended(), Anomaly.of(name, sentence, first.operation(), second.operation()));
    }
  }

  /// The first use of a token that is lower than one whose use had ended before.
  ///
  /// @param uses by their beginning
  private static @Nullable Pair firstFall(List<TokenUse> uses) {
    List<TokenUse> byEnd = new ArrayList<>(uses);
    byEnd.sort(Comparator.comparingInt(TokenUse::ended));
    TokenUse highest = null;
    int next = 0;
    for (TokenUse use : uses) {
      for (; byEnd.get(next).ended() < use.began(); next++) {
        TokenUse ended = byEnd.get(next);
        highest = highest == null || ended.token() > highest.token() ? ended : highest;
      }
      if (highest != null && highest.token() > use.token()) {
        return new Pair(highest, use);
      }
    }
    return null;
  }

  private String got(TokenUse acquire) {
    return session(acquire)
        + " acquired "
        + name
        + " with token "
        + acquire.token()
        + where(acquire);
  }

  private static String session(TokenUse use) {
    return "session " + use.operation().process();
  }

  private static String where(TokenUse use) {
    return OperationDescriptions.where(use.operation());
  }
}
