package dev.gamut.commands.verify.driver;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.gamut.api.v1.Addition;
import dev.gamut.api.v1.BatchPutRequest;
import dev.gamut.api.v1.Condition;
import dev.gamut.api.v1.CreateTableRequest;
import dev.gamut.api.v1.DeleteRequest;
import dev.gamut.api.v1.Fence;
import dev.gamut.api.v1.Item;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.OperationId;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.Table;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.UpdateRequest;
import dev.gamut.api.v1.Value;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Mutation;
import dev.gamut.contract.driver.Request.Write;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TimeToLive;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Converts writes to gRPC messages, and gRPC items to those of results.
final class GrpcMessages {
  private GrpcMessages() {}

  static Key key(String key) {
    return Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8(key)).build();
  }

  static ContractResult.Item item(Key key, Item item) {
    List<ContractResult.Value> values =
        item.hasValue()
            ? List.of(value(item.getValue(), item.getVersion()))
            : item.getSiblingsList().stream()
                .map(each -> value(each.getValue(), each.getVersion()))
                .toList();
    return new ContractResult.Item(
        key.getPartitionKey().toStringUtf8(), ContractStatus.OK, values, item.getContext(), null);
  }

  private static ContractResult.Value value(Value value, String version) {
    return new ContractResult.Value(
        value.hasDocument() ? value.getDocument() : value.getBytes().toStringUtf8(), version);
  }

  static Optional<OperationId> operationId(Write write) {
    return Optional.ofNullable(write.attempt())
        .map(
            attempt ->
                OperationId.newBuilder()
                    .setClient(attempt.client())
                    .setSequence(attempt.sequence())
                    .build());
  }

  static PutRequest.Builder put(String table, Mutation mutation) {
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setTable(table)
            .setKey(key(mutation.key()))
            .setValue(Value.newBuilder().setDocument(mutation.value()))
            .setCondition(condition(mutation));
    return mutation.ttlMillis() == 0 ? put : put.setTtlMillis(mutation.ttlMillis());
  }

  static DeleteRequest.Builder delete(String table, Mutation mutation) {
    return DeleteRequest.newBuilder()
        .setTable(table)
        .setKey(key(mutation.key()))
        .setCondition(condition(mutation));
  }

  static UpdateRequest.Builder increment(String table, Mutation mutation) {
    UpdateRequest.Builder update =
        UpdateRequest.newBuilder()
            .setTable(table)
            .setKey(key(mutation.key()))
            .setCondition(condition(mutation));
    update.addStepsBuilder().setAdd(Addition.newBuilder().setAmount(mutation.value()));
    return mutation.ttlMillis() == 0 ? update : update.setTtlMillis(mutation.ttlMillis());
  }

  static BatchPutRequest batch(Write write) {
    BatchPutRequest.Builder batch = BatchPutRequest.newBuilder().setTable(write.table());
    operationId(write).ifPresent(batch::setOperationId);
    for (Mutation mutation : write.mutations()) {
      PutRequest.Builder put = put(write.table(), mutation);
      BatchPutRequest.Entry.Builder entry = batch.addEntriesBuilder();
      entry.setKey(put.getKey()).setValue(put.getValue()).setCondition(put.getCondition());
      if (put.hasTtlMillis()) {
        entry.setTtlMillis(put.getTtlMillis());
      }
    }
    return batch.build();
  }

  static TransactRequest transaction(Write write) {
    TransactRequest.Builder transaction = TransactRequest.newBuilder();
    operationId(write).ifPresent(transaction::setOperationId);
    for (Mutation mutation : write.mutations()) {
      CallFailure.requireSupported(
          mutation.guard() != Guard.FENCE && mutation.guard() != Guard.CONTEXT);
      switch (mutation.action()) {
        case PUT -> transaction.addItemsBuilder().setPut(put(write.table(), mutation));
        case DELETE -> transaction.addItemsBuilder().setDelete(delete(write.table(), mutation));
        case CHECK ->
            transaction
                .addItemsBuilder()
                .getCheckBuilder()
                .setTable(write.table())
                .setKey(key(mutation.key()))
                .setCondition(condition(mutation));
        case CHANGE, INCREMENT, RESTORE -> throw CallFailure.unsupported();
      }
    }
    return transaction.build();
  }

  static CreateTableRequest creation(String name, Map<String, String> options) {
    Table.Builder table = Table.newBuilder().setName(name);
    options.forEach((option, text) -> set(table, TableOptions.named(option).shownName(), text));
    return CreateTableRequest.newBuilder().setTable(table).build();
  }

  private static void set(Table.Builder table, String jsonName, String text) {
    FieldDescriptor field =
        Table.getDescriptor().getFields().stream()
            .filter(each -> each.getJsonName().equals(jsonName))
            .findFirst()
            .orElseThrow();
    switch (field.getType()) {
      case STRING -> table.setField(field, text);
      case BOOL -> table.setField(field, Boolean.parseBoolean(text));
      case UINT32 -> table.setField(field, Integer.parseInt(text));
      case UINT64 -> table.setField(field, TimeToLive.parse(text).toMillis());
      default -> throw CallFailure.unsupported();
    }
  }

  private static Condition.Builder condition(Mutation mutation) {
    Condition.Builder condition = Condition.newBuilder();
    String token = mutation.token();
    return switch (mutation.guard()) {
      case NONE -> condition;
      case CONTEXT -> condition.setContext(token);
      case ABSENT -> condition.setAbsent(true);
      case PRESENT -> condition.setPresent(true);
      case VALUE, FIELDS -> throw CallFailure.unsupported();
      case VERSION -> condition.setVersion(token);
      case FENCE -> {
        int colon = token.lastIndexOf(':');
        yield condition.setFencedBy(
            Fence.newBuilder()
                .setLock(token.substring(0, colon))
                .setToken(Long.parseLong(token.substring(colon + 1))));
      }
    };
  }
}
