package dev.gamut.cli.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.JsonFields;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.WriteCommandOptions.ConditionOptions;
import dev.gamut.cli.data.WriteCommandOptions.KeyOptions;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Change;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.ExactNumbers;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.Refusal;
import dev.gamut.model.Value;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// A command that writes one item.
public abstract class WriteCommand extends DataCommand {
  @Mixin KeyOptions key = new KeyOptions();
  @Mixin ConditionOptions condition = new ConditionOptions();
  @Mixin WriteCommandOptions write = new WriteCommandOptions();

  @Command(
      name = "put",
      description = {
        "Write an item.",
        "",
        "Prints the item's new version. The value @FILE is read from that file, and - from"
            + " standard input. A JSON object or array is stored as a document, anything else as"
            + " bytes. A value that starts with { or [ but is not valid JSON is rejected, because"
            + " this usually means that the shell removed its quotes; use --text to store it"
            + " anyway."
      },
      footer = {
        "",
        "Examples:",
        "  gamut put stock apples '{\"count\": 3}'",
        "  gamut put stock apples '{\"count\": 2}' --if-value '{\"count\": 3}'",
        "  gamut put cities XX-1 '{\"name\":\"Atlantis\"}' --if-absent",
        "  gamut put stock logo @logo.png",
        "  gamut put stock note '[ ] milk' --text",
        "  gamut put carts u1 @cart.json -W 3 --receipt",
        "  gamut put sessions u1 '{\"user\": 7}' --ttl 30m",
        "  gamut put reports today @report.json --fenced-by backup:17",
        "",
        "Exit codes: 0 written; 1 the condition failed, the fencing token is stale, or the table"
            + " was not found; 2 the value is invalid JSON; 3 the outcome is unknown; 4 not"
            + " applied."
      })
  public static final class Put extends WriteCommand {
    @Parameters(
        index = "2",
        paramLabel = "VALUE",
        description = "The value, @FILE, or - for standard input.")
    private String value = "";

    @Option(names = "--document", description = "Reject a value that is not JSON.")
    private boolean document;

    @Option(names = "--text", description = "Store the value as bytes, even if it looks like JSON.")
    private boolean bytes;

    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        description =
            "Time to live: 90s, 30m, 12h, 7d, or never (also written 0). 0s and an empty string"
                + " are rejected. Default: the table's TTL.")
    private @Nullable String ttl;

    @Override
    public ExitCode run(TcpClient client) throws IOException, InterruptedException {
      if (document && bytes) {
        throw CommandException.usage(
            "--document and --text cannot be combined", "Specify only one of them.");
      }
      TypedValues.As as =
          document ? TypedValues.As.DOCUMENT : bytes ? TypedValues.As.BYTES : TypedValues.As.LOOKS;
      Call.Put put =
          new Call.Put(
              key.table(),
              key.key(),
              kept(TypedValues.typed(value, as)),
              condition.condition(as),
              write.terms(connection.timeoutNanos()));
      return write.write(client, put, output, "written");
    }

    private Value kept(Value typed) {
      return ttl == null ? typed : typed.expiringAfter(TypedValues.ttl(ttl));
    }
  }

  @Command(
      name = "delete",
      description = {
        "Delete an item.",
        "",
        "Deleting an item that does not exist succeeds, unless you specify --if-present."
      },
      footer = {
        "",
        "Examples:",
        "  gamut delete stock apples",
        "  gamut delete stock apples --if-value '{\"count\": 0}'",
        "  gamut delete cities XX-1 --if-present",
        "  gamut delete carts u1 -W 3 --receipt",
        "",
        "Exit codes: 0 deleted; 1 the condition failed, the fencing token is stale, or the table"
            + " was not found; 3 the outcome is unknown; 4 not applied."
      })
  public static final class Delete extends WriteCommand {

    @Override
    public ExitCode run(TcpClient client) throws IOException, InterruptedException {
      Call.Delete delete =
          new Call.Delete(
              key.table(),
              key.key(),
              condition.condition(TypedValues.As.LOOKS),
              write.terms(connection.timeoutNanos()));
      return write.write(client, delete, output, "removed");
    }
  }

  @Command(
      name = "update",
      description = {
        "Update a document's fields or a number atomically.",
        "",
        "The steps are applied in order, all or none, without losing concurrent updates. The"
            + " command prints the resulting numbers. A value is parsed as JSON if possible, and"
            + " is otherwise a string. Write nested fields as address.city. To update an item"
            + " that is itself a number, omit the field; a missing number counts as 0. Leaderless"
            + " tables support only numbers, and only if created with --conflict counter."
      },
      footer = {
        "",
        "Examples:",
        "  gamut update stock tv --add count=-1 --at-least 0",
        "  gamut update users ann --set name=Ann --append visits=4711 --remove draft --ttl 30m",
        "  gamut update pages home --add views=1 --create '{}'",
        "  gamut update likes post1 --add 1",
        "",
        "Exit codes: 0 updated; 1 a bound or condition failed, a step cannot be applied, or the"
            + " item or table was not found; 3 the outcome is unknown; 4 not applied."
      })
  public static final class Update extends WriteCommand {
    @Spec private CommandSpec command = CommandSpec.create();

    @Option(
        names = "--add",
        paramLabel = "[FIELD=]NUMBER",
        description =
            "Add to a number with exact arithmetic; count=-1 subtracts one. A missing field"
                + " counts as 0. Without FIELD, add to the item itself.")
    private List<String> add = List.of();

    @Option(
        names = "--at-least",
        paramLabel = "NUMBER",
        description = "Reject the update if the preceding --add would produce a smaller number.")
    private List<String> atLeast = List.of();

    @Option(
        names = "--at-most",
        paramLabel = "NUMBER",
        description = "Reject the update if the preceding --add would produce a larger number.")
    private List<String> atMost = List.of();

    @Option(names = "--set", paramLabel = "FIELD=VALUE", description = "Set a field to a value.")
    private List<String> set = List.of();

    @Option(
        names = "--append",
        paramLabel = "FIELD=VALUE",
        description = "Append a value to a list. A missing field counts as an empty list.")
    private List<String> append = List.of();

    @Option(names = "--remove", paramLabel = "FIELD", description = "Remove a field.")
    private List<String> remove = List.of();

    @Option(
        names = "--create",
        paramLabel = "JSON",
        description = "Start from this document or number if the item does not exist.")
    private @Nullable String create;

    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        description = "New time to live: 90s, 30m, 12h, 7d, or never. Default: unchanged.")
    private @Nullable String ttl;

    @Override
    public ExitCode run(TcpClient client) throws IOException, InterruptedException {
      DocumentChange change = change();
      Call.Update update =
          new Call.Update(
              key.table(),
              key.key(),
              change,
              condition.condition(TypedValues.As.LOOKS),
              write.terms(connection.timeoutNanos()));
      Reply reply = client.ask(update);
      write.tell(output);
      return switch (reply) {
        case Reply.Written(Outcome.Changed changed, Receipt receipt) -> {
          say(change, changed, receipt);
          yield ExitCode.DONE;
        }
        case Reply.Written(Outcome.Impossible(_, String why), _) ->
            throw CommandException.of(
                Refusal.ofFailedChange(why), "nothing was changed: " + why, "");
        default -> Replies.written(output, reply, "changed");
      };
    }

    private void say(DocumentChange change, Outcome.Changed changed, @Nullable Receipt receipt) {
      List<String> numbers = changed.numbers();
      String version = changed.version().token();
      Map<String, Object> fields = JsonFields.of("outcome", "applied", "version", version);
      StringBuilder text = new StringBuilder();
      if (change.isOfNumber()) {
        text.append(numbers.getLast());
        fields.put("number", new BigDecimal(numbers.getLast()));
      } else {
        Map<String, Object> named = new LinkedHashMap<>();
        Iterator<String> each = numbers.iterator();
        change.added().forEach(field -> named.put(field, new BigDecimal(each.next())));
        named.forEach(
            (field, number) ->
                text.append(text.isEmpty() ? "" : "\n")
                    .append(named.size() == 1 ? "" : field + "=")
                    .append(number));
        fields.put("numbers", named);
      }
      if (receipt != null) {
        fields.put("receipt", Replies.map(receipt));
        if (!output.isJson()) {
          output.progress(Replies.text(receipt));
        }
      }
      output.sayDone(text.isEmpty() ? "changed, version " + version : text.toString(), fields);
    }

    /// The steps in the order of the command line, which the parser keeps for each option alone.
    private DocumentChange change() {
      Map<String, Iterator<String>> typed = new HashMap<>();
      typed.put("--add", add.iterator());
      typed.put("--at-least", atLeast.iterator());
      typed.put("--at-most", atMost.iterator());
      typed.put("--set", set.iterator());
      typed.put("--append", append.iterator());
      typed.put("--remove", remove.iterator());
      try {
        DocumentChange change = Change.none();
        for (String argument : command.commandLine().getParseResult().originalArgs()) {
          String option = argument.replaceFirst("=.*", "");
          Iterator<String> values = typed.get(option);
          if (values != null && values.hasNext()) {
            change = with(change, option, values.next());
          }
        }
        if (change.steps().isEmpty() && ttl == null) {
          throw CommandException.usage(
              "no update was specified",
              "Use --add, --set, --append, --remove or --ttl, for example --add count=-1.");
        }
        change = create == null ? change : change.orCreate(create);
        return ttl == null ? change : change.expiringAfter(TypedValues.ttl(ttl));
      } catch (IllegalArgumentException wrong) {
        throw CommandException.usage(String.valueOf(wrong.getMessage()), "");
      }
    }

    private static DocumentChange with(DocumentChange change, String option, String text) {
      return switch (option) {
        case "--at-least" -> change.atLeast(ExactNumbers.parse(text));
        case "--at-most" -> change.atMost(ExactNumbers.parse(text));
        case "--remove" -> change.remove(text);
        default -> {
          int equals = text.indexOf('=');
          if (equals < 0 && option.equals("--add")) {
            yield change.add(amount(text));
          }
          if (equals < 1) {
            throw CommandException.usage(
                "invalid " + option + " " + text,
                "Use the form FIELD=VALUE, for example " + option + " count=1");
          }
          String field = text.substring(0, equals);
          String value = text.substring(equals + 1);
          yield switch (option) {
            case "--add" -> change.add(field, ExactNumbers.parse(value));
            case "--set" -> change.setJson(field, json(value));
            default -> change.appendJson(field, json(value));
          };
        }
      };
    }

    private static BigDecimal amount(String text) {
      try {
        return ExactNumbers.parse(text);
      } catch (IllegalArgumentException _) {
        throw CommandException.usage(
            "invalid --add " + text,
            "Use the form FIELD=NUMBER, for example --add count=1. If the item is itself a"
                + " number, omit the field: --add 1");
      }
    }

    private static String json(String value) {
      String fault = JsonSyntax.fault(Bytes.utf8(value));
      if (fault == null) {
        return value;
      }
      if (value.startsWith("{") || value.startsWith("[")) {
        throw CommandException.usage(
            "the value looks like JSON but is not valid: " + fault,
            "The shell removes double quotes, so enclose the value in single quotes.");
      }
      return JsonSyntax.quoted(value);
    }
  }
}
