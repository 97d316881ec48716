package dev.gamut.cli.data;

import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.base.JsonFields;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Item;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.wire.ReturnedItem;
import dev.gamut.wire.Returning;
import java.math.BigDecimal;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Prints the result of a write of one item, with its sums or the item that it returned.
final class WriteOutput {
  private WriteOutput() {}

  /// @param verb describes the write in the past tense
  static ExitCode print(OutputOptions output, Call.SingleWrite write, Reply reply, String verb) {
    try {
      return printOrThrow(output, write, reply, verb);
    } catch (CommandException failure) {
      throw failure.with(WriteFailure.of(write, reply));
    }
  }

  private static ExitCode printOrThrow(
      OutputOptions output, Call.SingleWrite write, Reply reply, String verb) {
    if (reply instanceof Reply.Written(Outcome.Impossible(_, String why), _)) {
      throw Replies.impossible(why);
    }
    if (!(reply instanceof Reply.Written(Outcome.Changed sent, Receipt receipt))) {
      return Replies.written(output, reply, verb);
    }
    Returning requested = write.terms().returning();
    ReturnedItem returned = ReturnedItem.of(sent, requested);
    String version = sent.version().token();
    Map<String, Object> fields = JsonFields.of("outcome", "applied", "version", version);
    DocumentChange change = write.documentChange();
    String text = change == null ? "" : sums(change, returned.outcome().numbers(), fields);
    Item item = returned.item();
    if (item != null) {
      Map<String, Object> itemFields = new LinkedHashMap<>();
      ExportedItemFields.put(itemFields, item, true);
      fields.put("item", itemFields);
      text = Replies.shown(item.single().value());
    } else if (requested != Returning.NOTHING) {
      fields.putAll(JsonFields.of("item", null));
    }
    if (receipt != null) {
      fields.put("receipt", Replies.map(receipt));
      if (!output.isJson()) {
        output.progress(Replies.text(receipt));
      }
    }
    String summary = verb + ", version " + version;
    if (item == null && requested != Returning.NOTHING && !output.isJson()) {
      // Standard output is reserved for the value.
      output.progress(summary);
    } else {
      output.sayDone(item == null && text.isEmpty() ? summary : text, fields);
    }
    return ExitCode.DONE;
  }

  /// Adds the results of a change's add steps to `fields`, and returns them as text.
  private static String sums(
      DocumentChange change, List<String> numbers, Map<String, Object> fields) {
    if (change.isOfNumber()) {
      fields.put("number", new BigDecimal(numbers.getLast()));
      return numbers.getLast();
    }
    Map<String, Object> named = new LinkedHashMap<>();
    Iterator<String> each = numbers.iterator();
    change.added().forEach(field -> named.put(field, new BigDecimal(each.next())));
    fields.put("numbers", named);
    return named.entrySet().stream()
        .map(sum -> (named.size() == 1 ? "" : sum.getKey() + "=") + sum.getValue())
        .collect(Collectors.joining("\n"));
  }
}
