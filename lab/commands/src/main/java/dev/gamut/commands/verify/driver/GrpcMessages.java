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
import dev.gamut.api.v1.Step;
import dev.gamut.api.v1.Table;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.UpdateRequest;
import dev.gamut.api.v1.Value;
import dev.gamut.api.v1.WriteItemRequest;
import dev.gamut.api.v1.WriteItemResponse;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Mutation;
import dev.gamut.contract.driver.Request.Returns;
import dev.gamut.contract.driver.Request.Write;
import dev.gamut.model.FieldPath;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TimeToLive;
import dev.gamut.simulation.contract.JavaDriver;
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
    return update(
        table,
        mutation,
        Step.newBuilder().setAdd(Addition.newBuilder().setAmount(mutation.value())));
  }

  private static UpdateRequest.Builder change(String table, Mutation mutation) {
    FieldPath field = JavaDriver.changedField(mutation);
    Step.Builder step =
        Step.newBuilder().setSet(Long.toString(JavaDriver.number(mutation.value())));
    return update(
        table,
        mutation,
        field.isDotted() ? step.setField(field.toString()) : step.setPath(field.toJson()));
  }

  private static UpdateRequest.Builder update(String table, Mutation mutation, Step.Builder step) {
    UpdateRequest.Builder update =
        UpdateRequest.newBuilder()
            .setTable(table)
            .setKey(key(mutation.key()))
            .setCondition(condition(mutation))
            .addSteps(step);
    return mutation.ttlMillis() == 0 ? update : update.setTtlMillis(mutation.ttlMillis());
  }

  static WriteItemRequest writeItem(Write write) {
    Mutation mutation = write.mutations().getFirst();
    WriteItemRequest.Builder request =
        WriteItemRequest.newBuilder()
            .setIfFields(DriverItemConverter.filter(mutation))
            .setReturning(
                switch (mutation.returns()) {
                  case NOTHING -> WriteItemRequest.Returning.RETURNING_UNSPECIFIED;
                  case OLD -> WriteItemRequest.Returning.RETURNING_OLD;
                  case NEW -> WriteItemRequest.Returning.RETURNING_NEW;
                });
    operationId(write).ifPresent(request::setOperationId);
    switch (mutation.action()) {
      case PUT -> request.setPut(put(write.table(), mutation));
      case DELETE -> request.setDelete(delete(write.table(), mutation));
      case CHANGE -> request.setUpdate(change(write.table(), mutation));
      case INCREMENT, CHECK, RESTORE -> throw CallFailure.unsupported();
    }
    return request.build();
  }

  static ContractResult.Item written(Mutation mutation, WriteItemResponse response) {
    return new ContractResult.Item(
        mutation.key(),
        ContractStatus.OK,
        List.of(new ContractResult.Value("", response.getVersion())),
        "",
        null,
        mutation.returns() == Returns.NOTHING
            ? null
            : item(key(mutation.key()), response.getItem()).values());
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
      TransactRequest.Part.Builder part =
          transaction.addItemsBuilder().setIfFields(DriverItemConverter.filter(mutation));
      switch (mutation.action()) {
        case PUT -> part.setPut(put(write.table(), mutation));
        case DELETE -> part.setDelete(delete(write.table(), mutation));
        case CHANGE -> part.setUpdate(change(write.table(), mutation));
        case CHECK ->
            part.getCheckBuilder()
                .setTable(write.table())
                .setKey(key(mutation.key()))
                .setCondition(condition(mutation));
        case INCREMENT, RESTORE -> throw CallFailure.unsupported();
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
      case NONE, FIELDS -> condition;
      case CONTEXT -> condition.setContext(token);
      case ABSENT -> condition.setAbsent(true);
      case PRESENT -> condition.setPresent(true);
      case VALUE -> throw CallFailure.unsupported();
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
