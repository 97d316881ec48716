package dev.gamut.cli.data;

import dev.gamut.base.Bytes;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.WriteCommandOptions.ConditionOptions;
import dev.gamut.cli.data.WriteCommandOptions.KeyOptions;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.ExactNumbers;
import dev.gamut.model.FieldPath;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.model.internal.StepFields;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// A command that writes one item.
public abstract class WriteCommand extends DataCommand {
  @Mixin ConditionOptions condition = new ConditionOptions();
  @Mixin DocumentWriteOptions documentWrite = new DocumentWriteOptions();
  @Mixin WriteCommandOptions write = new WriteCommandOptions();

  WriteTerms terms() {
    return documentWrite.applyTo(write.terms(connection.timeoutNanos()));
  }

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
    @Mixin private KeyOptions key = new KeyOptions();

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
              terms());
      return write.write(client, put, output, "written");
    }

    private Value kept(Value typed) {
      return ttl == null ? typed : typed.expiringAfter(TypedValues.ttl(ttl));
    }
  }

  @Command(
      name = "delete",
      description = {
        "Delete an item, or the items of a key range.",
        "",
        "Deleting an item that does not exist succeeds, unless you specify --if-present.",
        "",
        "With --range, the items are deleted page by page, not atomically, and the command prints"
            + " their number. If the command fails, it prints a token for --resume; it is also"
            + " safe to run it again."
      },
      footer = {
        "",
        "Examples:",
        "  gamut delete stock apples",
        "  gamut delete stock apples --if-value '{\"count\": 0}'",
        "  gamut delete cities XX-1 --if-present",
        "  gamut delete carts u1 -W 3 --receipt",
        "  gamut delete cities --range --prefix XX-",
        "  gamut delete stock --range --all --where '{\"count\": 0}'",
        "",
        "Exit codes: 0 deleted; 1 the condition failed, the fencing token is stale, or the table"
            + " was not found; 3 the outcome is unknown; 4 not applied."
      })
  public static final class Delete extends WriteCommand {
    @Parameters(index = "0", paramLabel = "TABLE", description = "The table name.")
    private String table = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "KEY",
        description = "The partition key, as text. Required without --range.")
    private @Nullable String key;

    @Option(names = "--sort", paramLabel = "KEY", description = "The sort key. Default: none.")
    private String sort = "";

    @Mixin private RangeDeleteOptions range = new RangeDeleteOptions();
    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    public ExitCode run(TcpClient client) throws IOException, InterruptedException {
      range.check(command.commandLine().getParseResult(), key != null);
      if (key == null) {
        try {
          return range.delete(client, table, write.terms(connection.timeoutNanos()), output);
        } finally {
          write.tell(output);
        }
      }
      Call.Delete delete =
          new Call.Delete(
              table, Key.of(key, sort), condition.condition(TypedValues.As.LOOKS), terms());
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
            + " is otherwise a string. Write nested fields as address.city. To address array"
            + " elements or names with dots, write a dot and a JSON array, as in .[\"lines\",0];"
            + " the update is rejected if such a path matches nothing. To update an item"
            + " that is itself a number, omit the field; a missing number counts as 0. Leaderless"
            + " tables support only numbers, and only if created with --conflict counter."
      },
      footer = {
        "",
        "Examples:",
        "  gamut update stock tv --add count=-1 --at-least 0",
        "  gamut update users ann --set name=Ann --append visits=4711 --remove draft --ttl 30m",
        "  gamut update pages home --add views=1 --create '{}'",
        "  gamut update orders o1 --set status=paid --if-fields '{\"status\": \"open\"}'",
        "  gamut update orders o1 --add '.[\"lines\",0,\"count\"]=1' --returning new",
        "  gamut update likes post1 --add 1",
        "",
        "Exit codes: 0 updated; 1 a bound or condition failed, a step cannot be applied, or the"
            + " item or table was not found; 3 the outcome is unknown; 4 not applied."
      })
  public static final class Update extends WriteCommand {
    @Mixin private KeyOptions key = new KeyOptions();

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
      for (DocumentChange.Step step : change.steps()) {
        if (step.field().startsWith("[") && step.field().endsWith("]")) {
          output.progress(
              "warning: "
                  + step.field()
                  + " is a field name; for a path of segments, write ."
                  + step.field());
        }
      }
      Call.Update update =
          new Call.Update(
              key.table(), key.key(), change, condition.condition(TypedValues.As.LOOKS), terms());
      return write.write(client, update, output, "changed");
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
        for (OptionSpec matched : command.commandLine().getParseResult().matchedOptions()) {
          String option = matched.longestName();
          Iterator<String> values = typed.get(option);
          if (values != null) {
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
        case "--remove" -> change.remove(StepFields.path(text));
        default -> {
          int equals = endOfField(text);
          if (equals < 0 && option.equals("--add")) {
            yield change.add(amount(text));
          }
          if (equals < 1) {
            throw CommandException.usage(
                "invalid " + option + " " + text,
                "Use the form FIELD=VALUE, for example " + option + " count=1");
          }
          FieldPath field = StepFields.path(text.substring(0, equals));
          String value = text.substring(equals + 1);
          yield switch (option) {
            case "--add" -> change.add(field, ExactNumbers.parse(value));
            case "--set" -> change.setJson(field, json(value));
            default -> change.appendJson(field, json(value));
          };
        }
      };
    }

    /// Returns the index of the equals sign after the field, or -1. The names in a path of segments
    /// may contain equals signs themselves.
    private static int endOfField(String text) {
      int first = text.indexOf('=');
      int equals = StepFields.isSegmented(text) ? first : -1;
      while (equals > 0 && JsonSyntax.fault(Bytes.utf8(text.substring(1, equals))) != null) {
        equals = text.indexOf('=', equals + 1);
      }
      return equals > 0 ? equals : first;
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
