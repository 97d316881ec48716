package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A member of a sorted set.
public record ScoredMember(Bytes member, double score) {
  /// Adding 0 makes -0 and 0 one score.
  public static final Comparator<ScoredMember> ORDER =
      Comparator.comparingDouble((ScoredMember each) -> each.score + 0.0)
          .thenComparing(ScoredMember::member);

  public static Resp answer(List<ScoredMember> all, boolean withScores) {
    List<Resp> parts = new ArrayList<>();
    for (ScoredMember each : all) {
      parts.add(Resp.of(each.member));
      if (withScores) {
        parts.add(new Resp.Real(each.score));
      }
    }
    return new Resp.Aggregate(withScores ? Resp.Shape.PAIRS : Resp.Shape.ARRAY, parts);
  }

  public Resp answer() {
    return Resp.array(Resp.of(member), new Resp.Real(score));
  }
}
