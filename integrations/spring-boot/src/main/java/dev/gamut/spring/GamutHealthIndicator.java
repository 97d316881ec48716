package dev.gamut.spring;

import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/// Reports `UP` while at least one node responds to each client. A lost majority is shown only in
/// the details, because leaderless tables may still be available.
final class GamutHealthIndicator extends AbstractHealthIndicator {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final List<Gamut> clients;

  GamutHealthIndicator(List<Gamut> clients) {
    super("the Gamut health check failed");
    this.clients = clients;
  }

  @Override
  protected void doHealthCheck(Health.Builder health) {
    Map<String, String> nodes = new TreeMap<>();
    health.up().withDetail("nodes", nodes);
    for (Gamut client : clients) {
      Reply reply = client.call(new Call.GetStatus(TIMEOUT_NANOS));
      List<Reply.MemberStatus> members =
          reply instanceof Reply.Statuses statuses ? statuses.members() : List.of();
      members.forEach(
          each ->
              nodes.put(each.member().address(), each.status() == null ? each.trouble() : "up"));
      if (members.stream().allMatch(each -> each.status() == null)) {
        health
            .down()
            .withDetail(
                "error",
                reply instanceof Reply.Failed failed
                    ? failed.failure().message()
                    : "no node responded");
      }
    }
  }
}
