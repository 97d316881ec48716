package dev.gamut.simulation.contract;

import dev.gamut.client.Document;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.PerItem;
import dev.gamut.client.Query;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Row;
import dev.gamut.client.Table;
import dev.gamut.client.TransactionQuery;
import dev.gamut.client.TransactionScan;
import dev.gamut.client.TransactionTable;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.contract.driver.ContractDocument;
import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRange;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentRequest.Action;
import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentRequest.Write;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Value;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RangeRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends the requests of the constraint test through the Java client. Transaction functions,
/// batches and reads use the classes that applications use.
record JavaDocuments(Gamut gamut, Duration deadline) {
  DocumentResult call(DocumentRequest request) {
    try {
      return switch (request) {
        case DocumentRequest.CreateIndex create -> create(create);
        case DocumentRequest.DescribeIndex(String table, ContractIndex index) ->
            describe(table, index.label());
        case Operation operation -> execute(operation);
      };
    } catch (GamutException e) {
      return failure(e);
    }
  }

  private DocumentResult create(DocumentRequest.CreateIndex request) {
    IndexSpec index = new IndexSpec(request.index().label(), request.fields());
    CatalogChange change =
        request.index() == ContractIndex.LOCAL
            ? new CatalogChange.CreateIndex(request.table(), index)
            : new CatalogChange.CreateSynchronousIndex(
                request.table(), index, request.index() == ContractIndex.UNIQUE);
    return DocumentResult.of(JavaCommands.change(gamut, deadline, change, false));
  }

  private DocumentResult describe(String table, String index) {
    Reply reply = gamut.call(new IndexCall.GetStatus(table, index, 0, deadline.toNanos()));
    if (!(reply instanceof Reply.IndexIs(IndexStatus status))) {
      return result(reply);
    }
    List<List<DocumentResult.Row>> duplicates =
        status.conflict() == null
            ? List.of()
            : table(table).indexDuplicates(index).map(JavaDocuments::rows).toList();
    return DocumentResult.of(ContractStatus.OK, status.state().label())
        .having(duplicates, DocumentResult.NO_COUNT);
  }

  private static List<DocumentResult.Row> rows(IndexDuplicate duplicate) {
    int value = ((Number) duplicate.values().getFirst()).intValue();
    var document = new ContractDocument(0, 0, ContractDocument.NO_SLOT, false, List.of(value));
    return duplicate.keys().stream()
        .map(key -> new DocumentResult.Row(ContractKeyConverter.text(key), document))
        .toList();
  }

  private Table table(String name) {
    return gamut.table(name).within(deadline);
  }

  private DocumentResult execute(Operation operation) {
    return switch (operation.form()) {
      case READ ->
          DocumentResult.OK.having(
              List.of(read(table(operation.table()), operation.reads().getFirst())),
              DocumentResult.NO_COUNT);
      case WRITE -> send(single(operation.table(), operation.writes().getFirst()), operation);
      case BATCH -> batch(operation);
      case COMMIT -> send(commit(operation), operation);
      case TRANSACTION, BOOKING -> transact(operation);
    };
  }

  private static List<DocumentResult.Row> read(Table table, DocumentRange range) {
    ReadOptions options = ReadOptions.DEFAULT.at(Level.linearizable());
    if (range.index() == null) {
      Key key = ContractKeyConverter.parse(range.key());
      return table.get(key, options).siblings().stream()
          .map(sibling -> row(key, sibling.value()))
          .toList();
    }
    Query<Row> all = table.query(range.index().label()).with(options);
    Query<Row> query =
        range.index() == ContractIndex.UNIQUE
            ? all.equalTo(range.from())
            : all.equalTo(range.group()).from(range.from()).to(range.to());
    return query.stream().map(each -> row(each.key(), each.siblings().getFirst().value())).toList();
  }

  private DocumentResult send(Call write, Operation operation) {
    Request.Attempt attempt = operation.attempt();
    return result(gamut.call(attempt == null ? write : JavaDriver.named(write, attempt)));
  }

  private Call.ItemWrite single(String table, Write write) {
    Key key = ContractKeyConverter.parse(write.key());
    WriteTerms terms = WriteTerms.within(deadline.toNanos());
    Condition condition =
        JavaDriver.condition(
            new Request.Mutation(write.key(), Request.Action.CHECK, "", write.guard(), "", 0));
    return switch (write.action()) {
      case PUT -> new Call.Put(table, key, value(write), condition, terms);
      case DELETE -> new Call.Delete(table, key, condition, terms);
      case SET_SLOT, SET_VALUES, SET_MARK ->
          new Call.Update(table, key, change(write), condition, terms);
    };
  }

  private DocumentResult batch(Operation operation) {
    List<Call.Entry> entries =
        operation.writes().stream()
            .map(
                write ->
                    new Call.Entry(
                        ContractKeyConverter.parse(write.key()),
                        value(write),
                        new Condition.Always()))
            .toList();
    List<DocumentResult> items = new ArrayList<>();
    for (PerItem<WriteResult> item :
        table(operation.table()).putAll(entries, WriteOptions.DEFAULT)) {
      try {
        ContractStatus status =
            switch (item.get()) {
              case WriteResult.Applied _ -> ContractStatus.OK;
              case WriteResult.Rejected _ -> ContractStatus.CONDITION_FAILED;
              case WriteResult.Unknown _ -> ContractStatus.UNKNOWN;
            };
        items.add(DocumentResult.of(status, ""));
      } catch (GamutException e) {
        items.add(failure(e));
      }
    }
    return DocumentResult.ofBatch(items);
  }

  private Call commit(Operation operation) {
    String table = operation.table();
    List<Call.Part> parts = new ArrayList<>();
    DocumentRange deleted = operation.deleted();
    if (deleted != null) {
      RangeRead.Keys span = RangePart.spanOf(ContractKeyConverter.range(bounds(deleted)));
      RangeRead range = new RangeRead(span, filter(deleted), false, 0, List.of());
      parts.add(new RangePart(table, range, true).part());
    }
    for (Write write : operation.writes()) {
      Key key = ContractKeyConverter.parse(write.key());
      parts.add(new Call.Part(table, key, new Condition.Always(), single(table, write)));
    }
    return new Call.Transact(parts, WriteTerms.within(deadline.toNanos()));
  }

  private DocumentResult transact(Operation operation) {
    List<List<DocumentResult.Row>> reads = new ArrayList<>();
    try {
      long deleted =
          gamut.inTransaction(
              deadline,
              transaction -> {
                reads.clear();
                return attempt(operation, transaction.in(table(operation.table())), reads);
              });
      return DocumentResult.OK.having(reads, deleted);
    } catch (GamutException e) {
      DocumentResult failure = failure(e);
      return failure.having(
          failure.status() == ContractStatus.UNKNOWN ? reads : List.of(), DocumentResult.NO_COUNT);
    }
  }

  /// Returns the number of documents in the deleted range.
  private static long attempt(
      Operation operation, TransactionTable<Value> table, List<List<DocumentResult.Row>> reads) {
    operation.reads().forEach(range -> reads.add(read(table, range)));
    if (operation.form() == DocumentRequest.Form.BOOKING && !reads.getFirst().isEmpty()) {
      return DocumentResult.NO_COUNT;
    }
    DocumentRange range = operation.deleted();
    long deleted =
        range == null
            ? DocumentResult.NO_COUNT
            : table.deleteRange(PublicApiDriver.range(bounds(range)));
    for (Write write : operation.writes()) {
      Key key = ContractKeyConverter.parse(write.key());
      switch (write.action()) {
        case PUT -> table.put(key, value(write));
        case DELETE -> table.delete(key);
        case SET_SLOT, SET_VALUES, SET_MARK -> table.change(key, change(write));
      }
    }
    return deleted;
  }

  private static List<DocumentResult.Row> read(TransactionTable<Value> table, DocumentRange range) {
    if (range.kind() == DocumentRange.Kind.KEY) {
      Key key = ContractKeyConverter.parse(range.key());
      return table.get(key).stream().map(value -> row(key, value)).toList();
    }
    ContractIndex index = range.index();
    return (index == null ? scan(table, range) : query(table.query(index.label()), range))
        .map(each -> row(each.key(), each.value()))
        .toList();
  }

  private static Stream<Document<Value>> scan(TransactionTable<Value> table, DocumentRange range) {
    TransactionScan<Value> scan = table.scan(PublicApiDriver.range(bounds(range)));
    Filter filter = filter(range);
    scan = filter == null ? scan : scan.where(filter);
    scan = range.isDescending() ? scan.descending() : scan;
    return (range.limit() == 0 ? scan : scan.limit(range.limit())).withKeys().stream();
  }

  private static Stream<Document<Value>> query(TransactionQuery<Value> all, DocumentRange range) {
    TransactionQuery<Value> query =
        range.index() == ContractIndex.UNIQUE
            ? all.equalTo(range.from())
            : all.equalTo(range.group()).from(range.from()).to(range.to());
    Filter filter = filter(range);
    query = filter == null ? query : query.where(filter);
    query = range.isDescending() ? query.descending() : query;
    return (range.limit() == 0 ? query : query.limit(range.limit())).withKeys().stream();
  }

  /// Returns the keys of a scan in the syntax of [ContractKeyConverter#range].
  private static String bounds(DocumentRange range) {
    return switch (range.kind()) {
      case WITHIN -> range.key() + "/" + range.from() + "-" + range.key() + "/" + range.to();
      case BETWEEN -> range.partitionKey(range.from()) + "-" + range.partitionKey(range.to());
      case PREFIX -> ContractDocument.prefix(range.group());
      case TABLE -> "";
      case KEY, LOCAL, SYNCHRONOUS, UNIQUE ->
          throw new IllegalArgumentException("not a scan: " + range);
    };
  }

  private static @Nullable Filter filter(DocumentRange range) {
    Filter marked = range.isMarkedOnly() ? Filter.eq(ContractDocument.MARK, 1) : null;
    if (range.kind() != DocumentRange.Kind.TABLE) {
      return marked;
    }
    Filter group = Filter.eq(ContractDocument.GROUP, range.group());
    return marked == null ? group : group.and(marked);
  }

  private static Value value(Write write) {
    return Value.document(write.document().json()).withTtl(write.ttlMillis());
  }

  private static DocumentChange change(Write write) {
    ContractDocument document = write.document();
    DocumentChange change =
        Change.set(ContractDocument.GROUP, document.group())
            .set(ContractDocument.NUMBER, document.number())
            .orCreate("{}");
    if (write.action() == Action.SET_SLOT) {
      return change.set(ContractDocument.SLOT, document.slot());
    } else if (write.action() == Action.SET_MARK) {
      return change.set(ContractDocument.MARK, document.isMarked() ? 1 : 0);
    }
    return document.values().isEmpty()
        ? change.remove(ContractDocument.VALUES)
        : change.set(ContractDocument.VALUES, document.values().getFirst());
  }

  private static DocumentResult.Row row(Key key, Value value) {
    return new DocumentResult.Row(
        ContractKeyConverter.text(key), ContractDocument.parse(value.bytes().toUtf8()));
  }

  private static DocumentResult result(Reply reply) {
    if (!(reply instanceof Reply.Written(Outcome outcome, _))) {
      return DocumentResult.of(ContractReplyConverter.failure(reply));
    }
    String reason =
        switch (outcome) {
          case Outcome.Impossible impossible -> impossible.why();
          case Outcome.Aborted aborted -> aborted.why();
          default -> "";
        };
    DuplicateValue duplicate = DuplicateValue.parse(reason);
    if (duplicate != null) {
      return DocumentResult.duplicate(ContractKeyConverter.text(duplicate.existing()));
    }
    return outcome.written() == null
        ? DocumentResult.of(ContractReplyConverter.failure(reply))
        : DocumentResult.OK;
  }

  private static DocumentResult failure(GamutException exception) {
    return exception instanceof GamutException.DuplicateValueException duplicate
        ? DocumentResult.duplicate(ContractKeyConverter.text(duplicate.existingKey()))
        : DocumentResult.of(ContractReplyConverter.failure(exception));
  }
}
