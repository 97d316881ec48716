package dev.gamut.gateway.grpc;

import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.UpdateRequest;
import dev.gamut.api.v1.WriteItemRequest;
import dev.gamut.api.v1.WriteItemResponse;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.Filter;
import dev.gamut.model.Item;
import dev.gamut.model.Outcome;
import dev.gamut.model.internal.StepFields;
import dev.gamut.wire.ReturnedItem;
import dev.gamut.wire.Returning;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts the messages of writes with field conditions, returned items or paths of segments.
///
/// A node of release 0.5.0 would ignore these fields and apply a different write. Only methods that
/// it does not implement therefore accept them.
final class GrpcExtendedWrites {
  private GrpcExtendedWrites() {}

  static UpdateRequest requirePlain(UpdateRequest request) {
    if (hasPath(request)) {
      throw ApiException.invalid("Update does not accept a step's path: use WriteItem");
    }
    return request;
  }

  static TransactRequest requirePlain(TransactRequest request) {
    for (TransactRequest.Part item : request.getItemsList()) {
      if (item.hasRangeCheck() || item.hasRangeDelete()) {
        throw ApiException.invalid("Transact does not accept ranges: use TransactItems");
      }
      if (!item.getIfFields().isEmpty() || hasPath(item.getUpdate())) {
        throw ApiException.invalid(
            "Transact accepts neither if_fields nor a step's path: use TransactItems");
      }
    }
    return request;
  }

  private static boolean hasPath(UpdateRequest request) {
    return request.getStepsList().stream().anyMatch(step -> !step.getPath().isEmpty());
  }

  /// Returns a part of a transaction with a field condition, or unchanged if `json` is empty.
  static Call.Part ifFields(Call.Part part, String json) {
    if (json.isEmpty()) {
      return part;
    }
    Call.ItemWrite write = part.write();
    if (write == null) {
      throw ApiException.invalid("if_fields requires a put, delete or update");
    }
    return new Call.Part(
        part.table(),
        part.key(),
        part.read(),
        write.withTerms(write.terms().ifFields(filter(json))));
  }

  private static @Nullable Filter filter(String json) {
    return json.isEmpty()
        ? null
        : ApiException.reading("if_fields is invalid: ", () -> Filter.parse(json));
  }

  static Call call(WriteItemRequest request, long timeoutNanos) {
    if (request.getPut().hasOperationId()
        || request.getDelete().hasOperationId()
        || request.getUpdate().hasOperationId()) {
      throw ApiException.invalid("set operation_id on the request, not on its write");
    }
    Call.ItemWrite write =
        switch (request.getKindCase()) {
          case PUT -> GrpcConversions.put(request.getPut(), timeoutNanos);
          case DELETE -> GrpcConversions.delete(request.getDelete(), timeoutNanos);
          case UPDATE -> GrpcConversions.update(request.getUpdate(), timeoutNanos);
          case KIND_NOT_SET ->
              throw ApiException.invalid("the request has no write: set put, delete or update");
        };
    return GrpcConversions.named(
        write.withTerms(
            write.terms().ifFields(filter(request.getIfFields())).returning(returning(request))),
        request.hasOperationId(),
        request.getOperationId());
  }

  private static Returning returning(WriteItemRequest request) {
    return switch (request.getReturning()) {
      case RETURNING_UNSPECIFIED -> Returning.NOTHING;
      case RETURNING_OLD -> Returning.OLD;
      case RETURNING_NEW -> Returning.NEW;
      case UNRECOGNIZED ->
          throw ApiException.invalid("returning has a value that this node does not support");
    };
  }

  static WriteItemResponse response(WriteItemRequest request, Reply reply) {
    WriteItemResponse.Builder response = WriteItemResponse.newBuilder();
    if (!(reply instanceof Reply.Written(Outcome.Changed sent, _))) {
      return response.setVersion(GrpcConversions.written(reply).getVersion()).build();
    }
    ReturnedItem returned = ReturnedItem.of(sent, returning(request));
    Item item = returned.item();
    if (item != null) {
      response.setItem(GrpcConversions.item(item));
    }
    List<String> fields = GrpcConversions.change(request.getUpdate()).added();
    for (int i = 0; i < fields.size(); i++) {
      String field = fields.get(i);
      WriteItemResponse.Sum.Builder sum =
          WriteItemResponse.Sum.newBuilder().setNumber(returned.outcome().numbers().get(i));
      response.addSums(
          StepFields.isSegmented(field)
              ? sum.setPath(StepFields.path(field).toJson())
              : sum.setField(field));
    }
    return response.setVersion(sent.version().token()).build();
  }
}
