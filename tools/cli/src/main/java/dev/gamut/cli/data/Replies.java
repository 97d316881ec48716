package dev.gamut.cli.data;

import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.client.GamutException;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.Refusal;
import dev.gamut.model.TimeToLive;
import dev.gamut.model.Value;
import dev.gamut.model.internal.DuplicateValue;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What replies are to people, to programs, and as exit codes.
public final class Replies {
  private static final Pattern MARKED = Pattern.compile("(text:)*base64:");

  /// Of bytes that are no text, on a terminal.
  private static final int SHOWN_BYTES_MAX = 1_000;

  private Replies() {}

  /// For a reply that is not the one that was hoped for.
  public static CommandException unexpected(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure failure) -> failed(failure);
      case Reply.ChangesGone(Failure failure, _) -> failed(failure);
      case Reply.Written(Outcome.Unknown(Outcome.Cause cause), _) ->
          CommandException.unknown(
              "the outcome of the write is unknown: " + words(cause),
              "Check whether it was applied before you retry. An unconditional put or delete is"
                  + " safe to retry.");
      default -> throw new IllegalStateException("a reply that fits no call: " + reply);
    };
  }

  /// For what the Java client throws.
  public static CommandException failed(GamutException failure) throws InterruptedException {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof GamutException.InterruptedCallException) {
      var _ = Thread.interrupted();
      throw (InterruptedException) new InterruptedException(message).initCause(failure);
    }
    return failure instanceof GamutException.ClusterReplacedException
        ? clusterReplaced(message)
        : refused(failure.refusal(), message);
  }

  static CommandException failed(Failure failure) {
    return failure.reason() == Failure.Reason.CLUSTER_REPLACED
        ? clusterReplaced(failure.message())
        : refused(failure.reason().refusal(), failure.message());
  }

  /// Has no refusal, because a diagnosis would replace the cause with an outage.
  private static CommandException clusterReplaced(String message) {
    return CommandException.unavailable(message, "");
  }

  private static CommandException refused(Refusal refusal, String message) {
    String remedy =
        switch (refusal) {
          case NO_SUCH_TABLE ->
              "List tables with `gamut table list`, or create one with `gamut table create`.";
          case NO_SUCH_INDEX -> "List indexes with `gamut index list TABLE`.";
          default -> "";
        };
    return CommandException.of(refusal, message, remedy);
  }

  /// Says what became of a write.
  static ExitCode written(OutputOptions output, Reply reply, String verb) {
    if (!(reply instanceof Reply.Written(Outcome outcome, Receipt receipt))) {
      throw unexpected(reply);
    }
    if (receipt != null && !output.isJson()) {
      output.progress(text(receipt));
    }
    return switch (outcome) {
      case Outcome.Applied(Version version) -> {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("outcome", "applied");
        fields.put("version", version.token());
        if (receipt != null) {
          fields.put("receipt", map(receipt));
        }
        output.sayDone(verb + ", version " + version.token(), fields);
        yield ExitCode.DONE;
      }
      case Outcome.Rejected(Version current) -> throw rejected(current);
      case Outcome.Impossible(_, String why) -> throw impossible(why);
      case Outcome.Changed _, Outcome.Aborted _, Outcome.Unknown _ -> throw unexpected(reply);
    };
  }

  /// Returns the error for a change that cannot be applied, or a write that violates an index.
  static CommandException impossible(String why) {
    String remedy =
        DuplicateValue.parse(why) == null
            ? ""
            : "Use another value, or first change the document that has it.";
    return CommandException.of(Refusal.ofFailedChange(why), "nothing was changed: " + why, remedy);
  }

  private static CommandException rejected(Version current) {
    return current.equals(Version.NONE)
        ? CommandException.refused(
            "condition failed: the item does not exist", "Nothing was changed.")
        : CommandException.refused(
            "condition failed: the item has version " + current.token(),
            "Nothing was changed. Read the item again before you retry.");
  }

  /// The quorum that an option asks for; 0, for the table's, without it.
  static int quorum(String option, @Nullable Integer asked) {
    if (asked != null && (asked < 1 || asked > Limits.REPLICA_COUNT_MAX)) {
      throw CommandException.usage(
          option
              + " is "
              + asked
              + ", but a partition has 1 to "
              + Limits.REPLICA_COUNT_MAX
              + " replicas",
          "Omit it to use the table's quorum.");
    }
    return asked == null ? 0 : asked;
  }

  static String words(Outcome.Cause cause) {
    return cause.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Text where it is text, Base64 where it is not.
  static String text(Bytes bytes) {
    return ExportedItemFields.text(bytes);
  }

  /// On a line beside others. A text that looks like Base64, as `base64:AAAA`, has `text:` before
  /// it, and so has one that looks like such a text.
  static String marked(Bytes bytes) {
    String text = text(bytes);
    boolean isAmbiguous = text.startsWith("text:") || text.startsWith("base64:");
    return isAmbiguous
            && MARKED.matcher(text).lookingAt()
            && ExportedItemFields.utf8(bytes.toByteArray()) != null
        ? "text:" + text
        : text;
  }

  /// Of a key, for people: on one line, and harmless to a terminal.
  public static String shown(Bytes key) {
    return Text.visible(marked(key));
  }

  public static String shown(Key key) {
    String partitionKey = shown(key.partitionKey());
    return key.sortKey().isEmpty() ? partitionKey : partitionKey + " / " + shown(key.sortKey());
  }

  /// Of a value, the same.
  public static String shown(Value value) {
    return ExportedItemFields.isDocument(value)
        ? Json.oneLine(text(value.bytes()))
        : Text.visible(marked(value.bytes()));
  }

  /// Whether it is to be printed as lines: a file with zeros may be UTF-8 and still no text.
  static boolean isText(Value value) {
    byte[] bytes = value.bytes().toByteArray();
    return ExportedItemFields.utf8(bytes) != null && Bytes.wrap(bytes).toUtf8().indexOf('\0') < 0;
  }

  /// The value on one line; several values a line each, and how to replace them.
  ///
  /// @param isTerminal of long values that are no text it gets the beginning
  static String text(Item item, boolean isTerminal) {
    if (item.siblings().size() == 1) {
      Value value = item.single().value();
      int size = value.bytes().length();
      return isTerminal
              && size > SHOWN_BYTES_MAX
              && ExportedItemFields.utf8(value.bytes().toByteArray()) == null
          ? Text.format("%s… (%,d bytes)", text(value.bytes().slice(0, SHOWN_BYTES_MAX)), size)
          : shown(value);
    }
    StringBuilder out = new StringBuilder();
    List<Item.Sibling> oldestFirst =
        item.siblings().stream().sorted(Comparator.comparing(Item.Sibling::version)).toList();
    for (Item.Sibling sibling : oldestFirst) {
      out.append("sibling ").append(sibling.version().token()).append('\t');
      out.append(shown(sibling.value())).append('\n');
    }
    return out.append("context ").append(Context.of(item).token()).toString();
  }

  static Map<String, Object> map(Receipt receipt) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("level", receipt.level().name().toLowerCase(Locale.ROOT));
    fields.put("rung", receipt.rung());
    if (!receipt.skipped().isEmpty()) {
      fields.put("skipped", receipt.skipped());
    }
    fields.put("servedBy", receipt.servedBy().toString());
    NodeId via = receipt.via();
    if (via != null) {
      fields.put("via", via.toString());
    }
    fields.put("partition", receipt.partition().value());
    fields.put("asked", names(receipt.asked()));
    fields.put("answered", names(receipt.answered()));
    fields.put("standIns", names(receipt.standIns()));
    fields.put("sloppy", receipt.isSloppy());
    fields.put("position", receipt.position());
    if (receipt.expiresInMillis() != 0) {
      fields.put("expiresInMillis", receipt.expiresInMillis());
    }
    return fields;
  }

  static String text(Receipt receipt) {
    return Text.format(
            "given: %s, by %s%s, partition %d at position %d; asked %s, answered %s%s",
            receipt.level().name().toLowerCase(Locale.ROOT),
            receipt.servedBy(),
            receipt.via() == null ? "" : " via " + receipt.via(),
            receipt.partition().value(),
            receipt.position(),
            String.join(" ", names(receipt.asked())),
            String.join(" ", names(receipt.answered())),
            receipt.isSloppy()
                ? "; sloppy, hinted handoff by " + String.join(" ", names(receipt.standIns()))
                : "")
        + (receipt.expiresInMillis() == 0
            ? ""
            : "\nexpires in " + TimeToLive.text(receipt.expiresInMillis()))
        + String.join("", receipt.skipped().stream().map(why -> "\nnot given: " + why).toList());
  }

  private static List<String> names(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).toList();
  }
}
