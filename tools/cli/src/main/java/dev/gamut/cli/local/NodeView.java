package dev.gamut.cli.local;

import dev.gamut.admin.ClusterHealth;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.local.Startup.Health;
import dev.gamut.client.core.Reply;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What is shown of a node.
///
/// @param state `serving`, `starting` (it runs and does not answer yet), `paused` or `stopped`
/// @param hasRun whether it was ever started, as far as this command knows
/// @param since when its process began, or ended; null if nobody knows
/// @param pid of its process, 0 for none and for one on another host
/// @param http where it is reached over HTTP; empty if nowhere
/// @param site the name of its site; empty for none
record NodeView(
    NodeId id,
    String state,
    boolean hasRun,
    @Nullable Instant since,
    long pid,
    String address,
    String http,
    String site) {
  private static final long BUSY_PERCENT_MIN = 50;

  static NodeView of(LocalNode node) throws IOException {
    boolean serves = node.state() == LocalNode.State.RUNNING && Health.isServing(node);
    return of(node, serves);
  }

  /// As it says itself, so that one answer is not contradicted by another.
  ///
  /// @param told null if it does not answer
  static NodeView of(LocalNode node, @Nullable NodeStatus told) throws IOException {
    return of(node, told != null && serves(told.mode()));
  }

  /// A node on another host.
  ///
  /// @param scheme of its HTTP port
  static NodeView of(Reply.MemberStatus member, Instant now, String scheme) {
    NodeStatus told = member.status();
    return new NodeView(
        member.member().id(),
        told == null ? "silent" : serves(told.mode()) ? "serving" : "starting",
        true,
        told == null ? null : now.minusMillis(told.uptimeMillis()),
        0,
        member.member().address(),
        scheme + "://" + member.member().httpAddress(),
        member.member().site());
  }

  private static NodeView of(LocalNode node, boolean serves) throws IOException {
    String state =
        switch (node.state()) {
          case RUNNING -> serves ? "serving" : "starting";
          case PAUSED -> "paused";
          case STOPPED -> "stopped";
        };
    MemberAddress member = node.member();
    long pid = node.process().map(ProcessHandle::pid).orElse(0L);
    return new NodeView(
        member.id(),
        state,
        node.hasRun(),
        node.since(),
        pid,
        member.frameAddress(),
        (LocalTls.isStrict(node) ? "https://" : "http://") + member.httpAddress(),
        member.site());
  }

  /// As `GET /health` decides it.
  private static boolean serves(String mode) {
    return mode.equals("serving") || mode.startsWith("read-only");
  }

  boolean isServing() {
    return state.equals("serving");
  }

  String toText() {
    String process = pid == 0 ? "" : "process " + pid;
    String place = site.isEmpty() ? "" : site + "  ";
    return Text.format("%-4s %-9s %s%s  %s  %s", id, state, place, address, http, process)
        .stripTrailing();
  }

  /// In the columns of a narrow terminal, with how long it has been so, and what it says of itself.
  ///
  /// @param siteColumns of the longest name of a site; 0 when there are none
  String toRow(Instant now, @Nullable NodeStatus told, int siteColumns) {
    String time =
        switch (state) {
          case "stopped" ->
              !hasRun ? "never started" : since == null ? "" : "down " + age(since, now);
          case "paused", "silent" -> "not responding";
          default -> since == null ? "" : "up " + age(since, now);
        };
    String place = siteColumns == 0 ? "" : site + " ".repeat(siteColumns + 2 - site.length());
    String leads = told == null ? "" : led(told);
    return Text.format("%-3s %-8s %s%s  %-10s %s", id, state, place, address, time, leads)
        .stripTrailing();
  }

  private static String age(Instant since, Instant now) {
    return ClusterHealth.length(Duration.between(since, now));
  }

  private static String led(NodeStatus status) {
    long leads =
        status.replicas().stream().filter(replica -> replica.role().equals("leader")).count();
    long led = status.replicas().stream().filter(NodeStatus.ReplicaStatus::hasLeader).count();
    String busy = busy(NodeReport.of(status).busyPercent());
    return "leads " + leads + (busy.isEmpty() ? " of " + led : busy);
  }

  /// Describes the utilization of the event loop or the disk; empty if it is low.
  private static String busy(long percent) {
    return percent < BUSY_PERCENT_MIN ? "" : ", " + Math.min(100, percent) + " % busy";
  }

  Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", id.toString());
    fields.put("state", state);
    if (since != null) {
      fields.put("since", since.truncatedTo(ChronoUnit.SECONDS).toString());
    }
    if (pid != 0) {
      fields.put("pid", pid);
    }
    if (!site.isEmpty()) {
      fields.put("site", site);
    }
    fields.put("address", address);
    fields.put("http", http);
    return fields;
  }
}
