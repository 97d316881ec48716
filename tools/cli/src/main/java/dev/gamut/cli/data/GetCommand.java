package dev.gamut.cli.data;

import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.WriteCommandOptions.SessionOptions;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "get",
    description = {
      "Read items by key.",
      "",
      "Prints the value of each key on its own line. --output json adds the version, for"
          + " conditional writes, and the context. A key in a leaderless table can have several"
          + " concurrent values (siblings): all are printed, with the context that a put needs to"
          + " replace them. Multiple keys are read concurrently, and from one snapshot only with"
          + " --consistent. If"
          + " some keys cannot be read, the command prints the others and lists those that"
          + " failed.",
      "",
      "A value that is redirected to a file or pipe is written as it was stored: after `gamut put"
          + " t logo @logo.png`, `gamut get t logo > logo.png` reproduces the file. Text that"
          + " lacks a final newline gets one, unless you specify --raw. On a terminal, or with"
          + " multiple keys, binary values are printed as base64:…, and text that starts that way"
          + " is prefixed with text:. Control characters are escaped on a terminal. --base64"
          + " encodes every value."
    },
    footer = {
      "",
      "Examples:",
      "  gamut get cities IS-00010",
      "  gamut get cities IS-00010 IS-00020 --output json",
      "  gamut get accounts ann bob --consistent",
      "  gamut get stock logo > logo.png",
      "  gamut get stock logo --base64",
      "  gamut get stock apples --level 'linearizable<50ms | eventual' --receipt",
      "  gamut get carts u1 -R 1 --receipt",
      "  gamut get feed u1 --level 'bounded=2s | eventual'",
      "  gamut get feed u1 --session TOKEN",
      "",
      "Exit codes: 0 all items were found; 1 an item or the table was not found; 4 timed out."
    })
public final class GetCommand extends DataCommand.OfTable {
  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "KEY",
      description = "Partition keys, as text.")
  private List<String> keys = new ArrayList<>();

  @Option(names = "--sort", paramLabel = "KEY", description = "The sort key. Default: none.")
  private @Nullable String sort;

  @Option(
      names = {"--read-quorum", "-R"},
      paramLabel = "R",
      description =
          "Leaderless and multi-leader tables: how many replicas must respond. Default: the"
              + " table's read quorum.")
  private @Nullable Integer quorum;

  @Option(
      names = "--receipt",
      description =
          "Show the consistency level that was delivered and the nodes that served the request.")
  private boolean isReceiptWanted;

  @Option(
      names = "--consistent",
      description =
          "Read all keys (up to 500) from one snapshot, waiting for concurrent transactions."
              + " Requires a table that supports transactions.")
  private boolean isConsistent;

  @Option(names = "--raw", description = "Print only the stored bytes, even on a terminal.")
  private boolean isRaw;

  @Option(names = "--base64", description = "Print the value in Base64, even if it is text.")
  private boolean isBase64;

  @Mixin private ReadCommandOptions read = new ReadCommandOptions();
  @Mixin private SessionOptions session = new SessionOptions();

  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    check();
    Bytes second = sort == null ? Bytes.EMPTY : Bytes.utf8(sort);
    List<Key> wanted = keys.stream().map(key -> new Key(Bytes.utf8(key), second)).toList();
    ReadTerms terms =
        session.in(
            new ReadTerms(
                read.level(),
                isReceiptWanted,
                Replies.quorum("-R", quorum),
                connection.timeoutNanos()));
    Reply reply =
        isConsistent
            ? readAll(client, wanted, terms)
            : client.ask(new Call.GetMany(tableName, wanted, terms));
    session.tell(output);
    if (!(reply instanceof Reply.Many(List<Reply> replies))) {
      throw Replies.unexpected(reply);
    }
    List<String> missing = new ArrayList<>();
    List<String> unread = new ArrayList<>();
    CommandException first = null;
    for (int i = 0; i < wanted.size(); i++) {
      String key = Replies.shown(wanted.get(i));
      if (!(replies.get(i) instanceof Reply.Read read)) {
        unread.add(key);
        first = first == null ? Replies.unexpected(replies.get(i)) : first;
      } else if (!isFound(wanted.get(i), read)) {
        missing.add(key);
      }
    }
    if (first != null) {
      String none = missing.isEmpty() ? "" : "\nNot found: " + String.join(", ", missing);
      throw wanted.size() == 1
          ? first
          : first.adding("Could not be read: " + String.join(", ", unread) + none);
    }
    if (!missing.isEmpty()) {
      throw CommandException.refused(
          "item " + String.join(", ", missing) + " not found in table " + tableName,
          "`gamut scan " + tableName + " --limit 10` shows some of its items.");
    }
    return ExitCode.DONE;
  }

  private Reply readAll(TcpClient client, List<Key> wanted, ReadTerms terms)
      throws InterruptedException {
    ConsistentRead all = new ConsistentRead();
    wanted.forEach(key -> all.add(tableName, key));
    return all.results(
        client.ask(all.call(new WriteTerms(false, 0, terms.timeoutNanos(), terms.session()))));
  }

  private void check() {
    if (isConsistent
        && (isReceiptWanted || quorum != null || !read.level().equals(Level.OF_TABLE))) {
      throw CommandException.usage(
          "--consistent cannot be combined with --level, --read-quorum or --receipt",
          "Omit them: a consistent read is always linearizable.");
    }
    if (isRaw && isBase64) {
      throw CommandException.usage(
          "--raw and --base64 cannot be combined", "Specify only one of them.");
    }
    if ((isRaw || isBase64) && output.isJson()) {
      throw CommandException.usage(
          "--raw and --base64 cannot be combined with --output json", "Specify only one of them.");
    }
    if (isRaw && keys.size() > 1) {
      throw CommandException.usage(
          Text.format(
              "--raw cannot be used with %d keys, because it does not separate values",
              keys.size()),
          "Read one key at a time, or use --output json.");
    }
  }

  private void say(Key key, Item item) {
    if (item.siblings().size() > 1) {
      if (isRaw || isBase64) {
        throw CommandException.refused(
            Text.format("%s has %d concurrent values", Replies.shown(key), item.siblings().size()),
            "Run `gamut get` without --raw or --base64 to see them and the context that replaces"
                + " them.");
      }
      output.say(Replies.text(item, output.isShown()), Map.of());
      return;
    }
    Value value = item.single().value();
    Bytes bytes = value.bytes();
    boolean isPlain = !output.isShown() && !isBase64;
    if (isBase64) {
      output.say(Base64.getEncoder().encodeToString(bytes.toByteArray()), Map.of());
    } else if (isRaw || (isPlain && keys.size() == 1 && isWhole(value))) {
      output.write(bytes);
    } else if (isPlain && Replies.isText(value)) {
      output.say(keys.size() == 1 ? bytes.toUtf8() : Replies.marked(bytes), Map.of());
    } else {
      output.say(Replies.text(item, output.isShown()), Map.of());
    }
  }

  /// Whether nothing has to follow it.
  private static boolean isWhole(Value value) {
    Bytes bytes = value.bytes();
    return !Replies.isText(value) || (!bytes.isEmpty() && bytes.get(bytes.length() - 1) == '\n');
  }

  /// Says what was found, if anything.
  private boolean isFound(Key key, Reply.Read found) {
    Item item = found.item();
    Receipt receipt = found.receipt();
    boolean show = receipt != null && isReceiptWanted;
    if (item != null) {
      if (output.isJson()) {
        Map<String, Object> fields = new LinkedHashMap<>();
        ExportedItemFields.put(fields, key);
        ExportedItemFields.put(fields, item, false);
        if (receipt != null && show) {
          fields.put("receipt", Replies.map(receipt));
        }
        output.say("", fields);
      } else {
        say(key, item);
      }
    }
    if (receipt != null && show && !output.isJson()) {
      output.progress(Replies.text(receipt));
    }
    return item != null;
  }
}
