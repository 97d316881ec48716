package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TransactionTtlTest {
  @Test
  void aTtlStartsBeforeTheCommitInEveryPartition() {
    MigratingCluster cluster = new MigratingCluster(3);
    Duration ttl = Duration.ofMinutes(1);
    cluster.create(TableSpec.consensus("t").byRange("m").withReplicas(3).withTtl(ttl));
    cluster.setRoundTrip(MigratingCluster.SECOND / 5);
    List<String> keys = List.of("a", "z");
    List<Call.Part> parts =
        keys.stream()
            .map(key -> Call.Part.of(MigratingCluster.put("t", key, "v", new Condition.Always())))
            .toList();
    Call commit = new Call.Transact(parts, WriteTerms.within(TIMEOUT_NANOS));
    Outcome outcome = ThreeSites.expect(Reply.Written.class, cluster.client, commit).outcome();
    long latestMillis = requireNonNull(outcome.written()).time().millis() + ttl.toMillis();
    for (String key : keys) {
      Call get = new Call.Get("t", Key.of(key), ReadTerms.within(TIMEOUT_NANOS));
      Item item = requireNonNull(ThreeSites.expect(Reply.Read.class, cluster.client, get).item());
      assertTrue(item.deadlineMillis() <= latestMillis, item + " outlives " + outcome);
    }
  }
}
