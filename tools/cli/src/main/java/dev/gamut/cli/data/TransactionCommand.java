package dev.gamut.cli.data;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.http.TransactionJson;
import dev.gamut.importing.records.ImportInputFile;
import dev.gamut.model.FailureReason;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "transaction",
    description = {
      "Write multiple items atomically, across keys and tables.",
      "",
      "FILE contains the same JSON as a POST /v1/transactions request. Each item has a table, a key"
          + " and one of the following: a value (document, text or base64, with an optional ttl), a"
          + " change, \"delete\": true, or only a condition to check. The conditions are ifAbsent,"
          + " ifPresent, ifVersion and, for a write, ifFields; `gamut get --output json` shows an"
          + " item's version. A transaction can contain up to 500 keys and 2 MiB, in consensus"
          + " tables and in single-leader tables that are not async.",
      "",
      "An item can have a range instead of a key, such as \"within\": \"room7\". With \"ifOnly\","
          + " the range must contain only the items at the listed positions of the file. With"
          + " \"delete\": true, its items are deleted."
    },
    footer = {
      "",
      "Examples:",
      "  gamut transaction order.json",
      "  gamut get accounts ann --output json",
      "",
      "This order.json atomically takes one item from stock, charges 300 and records the order:",
      "",
      "  {\"items\": [",
      "    {\"table\": \"stock\", \"key\": \"tv\",",
      "     \"change\": {\"steps\": [{\"add\": \"count\", \"amount\": -1, \"atLeast\": 0}]}},",
      "    {\"table\": \"accounts\", \"key\": \"ann\",",
      "     \"change\": {\"steps\": [{\"add\": \"money\", \"amount\": -300, \"atLeast\": 0}]}},",
      "    {\"table\": \"orders\", \"key\": \"o1\", \"ifAbsent\": true,",
      "     \"document\": {\"article\": \"tv\", \"buyer\": \"ann\"}}]}",
      "",
      "Exit codes: 0 committed; 1 a condition, bound or unique index failed, or a table was not"
          + " found; 2 the file is not a valid transaction, or a size limit is exceeded; 3 the"
          + " outcome is unknown (all writes were applied, or none); 4 not applied, for example"
          + " because of contention."
    })
public final class TransactionCommand extends DataCommand {
  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "A JSON file, or - for standard input.")
  private Path file = Path.of("-");

  @Override
  public ExitCode run(TcpClient client) throws IOException, InterruptedException {
    Call.Transact transact = read();
    Reply reply = client.ask(transact);
    if (!(reply instanceof Reply.Written(Outcome.Aborted aborted, _))) {
      try {
        return Replies.written(output, reply, "done");
      } catch (CommandException error) {
        throw error.with(WriteFailure.of(transact, reply));
      }
    }
    String why = transact.why(aborted);
    WriteFailure failure = WriteFailure.of(transact, aborted);
    if (failure.table() != null && failure.key() == null) {
      throw rangeError(aborted, why, failure).with(failure);
    }
    CommandException error =
        why.isEmpty()
            ? CommandException.unavailable(
                "transaction aborted: other clients were writing the same items",
                "Nothing was changed. Run it again.")
            : CommandException.of(
                Refusal.ofFailedChange(why),
                "transaction aborted: " + why,
                Text.format(
                    "Nothing was changed (cause: %s); %s.",
                    failure.reason().label(), failure.advice()));
    throw error.with(failure);
  }

  private static CommandException rangeError(
      Outcome.Aborted aborted, String why, WriteFailure failure) {
    String text = "transaction aborted: " + why;
    if (aborted.isCollision()) {
      return CommandException.refused(
          text, "Nothing was changed. The range has other items; read it again before you retry.");
    }
    boolean isTooLarge = failure.reason() == FailureReason.SIZE;
    return CommandException.of(
        isTooLarge ? Refusal.LIMIT_EXCEEDED : Refusal.INVALID_REQUEST,
        text,
        "Nothing was changed.");
  }

  private Call.Transact read() throws IOException {
    byte[] json = ImportInputFile.wholeText(file, 2 * Limits.TRANSACTION_SIZE_MAX);
    try {
      return TransactionJson.read(json, connection.timeoutNanos());
    } catch (ApiException wrong) {
      throw CommandException.usage(
          (file.toString().equals("-") ? "standard input" : file)
              + ": "
              + wrong.error().reason().replaceFirst("^the body", "it"),
          "`gamut transaction --help` shows an example.");
    }
  }
}
