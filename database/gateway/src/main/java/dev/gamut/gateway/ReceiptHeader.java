package dev.gamut.gateway;

import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The receipt of an HTTP or gRPC request, as a list in the syntax of RFC 8941.
///
///     regular;node=n2;replicas=2    one item, or a transaction
///     linearizable, eventual        the distinct levels of a batch
public final class ReceiptHeader {
  /// The name of the response header.
  public static final String NAME = "gamut-receipt";

  private static final Map<Level.Kind, String> LEVELS = new EnumMap<>(Level.Kind.class);

  static {
    for (Level.Kind kind : Level.Kind.values()) {
      LEVELS.put(kind, Text.label(kind));
    }
  }

  private ReceiptHeader() {}

  /// Returns the value of the header, which is empty if the reply has no receipt.
  static String of(Reply reply) {
    if (reply instanceof Reply.Many(List<Reply> replies)) {
      return replies.stream()
          .flatMap(each -> Stream.ofNullable(receipt(each)))
          .map(each -> LEVELS.get(each.level()))
          .distinct()
          .collect(Collectors.joining(", "));
    }
    Receipt receipt = receipt(reply);
    return receipt == null
        ? ""
        : LEVELS.get(receipt.level())
            + ";node="
            + receipt.servedBy()
            + ";replicas="
            + receipt.answered().size();
  }

  private static @Nullable Receipt receipt(Reply reply) {
    return switch (reply) {
      case Reply.Read read -> read.receipt();
      case Reply.Written written -> written.receipt();
      default -> null;
    };
  }
}
