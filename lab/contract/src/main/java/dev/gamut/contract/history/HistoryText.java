package dev.gamut.contract.history;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Formats calls and faults for the report of a violation.
public final class HistoryText {
  private HistoryText() {}

  /// Describes a fault.
  public static String of(ContractFault fault) {
    return Text.format(
        "%s fault %s, nodes %s, cut links %s",
        interval(fault.fromNanos(), fault.toNanos()),
        Text.label(fault.kind()),
        fault.nodes(),
        fault.cuts());
  }

  /// Describes a call, as far as it concerns a key.
  public static String of(ContractExchange call, String key) {
    ContractResult.Item item = call.item(key);
    ContractResult.Receipt receipt = item.receipt();
    ContractExchange basis = call.basis();
    return words(
        interval(call.start(), call.end()),
        call.driver(),
        call.session() == 0 ? "" : "session " + call.session(),
        request(call.request(), key),
        basis == null ? "" : Text.format("(from %.4f)", basis.start() / 1e9),
        "->",
        Text.label(item.status()),
        item.values().stream().map(ContractResult.Value::text).collect(Collectors.joining(" ")),
        call.requests(Request.Verb.DESCRIBE, Request.Verb.LIST_WAITERS)
            ? listing(call.result())
            : "",
        call.reads(Request.Path.FEED) ? "" : call.result().token(),
        receipt == null
            ? ""
            : Text.format("[%s by %s, %d]", receipt.level(), receipt.node(), receipt.replicas()),
        call.result().message());
  }

  private static String listing(ContractResult result) {
    return result.items().stream()
        .map(
            item ->
                item.key()
                    + item.values().stream()
                        .map(value -> words(value.text(), value.version()))
                        .toList())
        .collect(Collectors.joining(" "));
  }

  private static String request(Request request, String key) {
    return switch (request) {
      case Request.Read read ->
          words(
              read.table(),
              Text.label(read.path()),
              read.path() != Request.Path.FEED || read.argument().equals(Request.NOW)
                  ? read.argument()
                  : "",
              read.selection().toString(),
              read.level(),
              read.quorum() == 0 ? "" : "R=" + read.quorum());
      case Request.Write write ->
          words(
              write.table(),
              write.form() == Request.Form.SINGLE ? "" : Text.label(write.form()),
              write.mutations().stream()
                  .filter(each -> each.key().equals(key))
                  .map(HistoryText::mutation)
                  .collect(Collectors.joining()),
              write.witness() == null ? "" : write.witness().toString(),
              write.quorum() == 0 ? "" : "W=" + write.quorum(),
              write.attempt() instanceof Request.Attempt(_, long sequence, long age)
                  ? "id=" + sequence + (age < 0 ? "" : " age=" + age + "ms")
                  : "");
      case Request.Command command ->
          words(
              command.table(),
              Text.label(command.verb()),
              command.verb() == Request.Verb.OVERFLOW_SESSION
                  ? ""
                  : new TreeMap<>(command.options()).toString());
      default -> request.toString();
    };
  }

  private static String mutation(Request.Mutation mutation) {
    return words(
        Text.label(mutation.action()),
        mutation.value(),
        switch (mutation.guard()) {
          case NONE -> "";
          case CONTEXT -> "with context";
          case FENCE -> "fenced by " + mutation.token();
          case ABSENT, PRESENT, VERSION, VALUE, FIELDS -> "if " + Text.label(mutation.guard());
        },
        mutation.returns() == Request.Returns.NOTHING
            ? ""
            : "returning " + Text.label(mutation.returns()),
        mutation.ttlMillis() == 0 ? "" : "ttl=" + mutation.ttlMillis() + "ms");
  }

  private static String interval(long start, long end) {
    return Text.format("%.4f..%.4f", start / 1e9, end / 1e9);
  }

  private static String words(String... words) {
    return Arrays.stream(words).filter(word -> !word.isEmpty()).collect(Collectors.joining(" "));
  }
}
