package dev.gamut.gateway.grpc;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.api.v1.AcquireLockRequest;
import dev.gamut.api.v1.Addition;
import dev.gamut.api.v1.BatchPutRequest;
import dev.gamut.api.v1.BatchPutResponse;
import dev.gamut.api.v1.CompareAndSetRequest;
import dev.gamut.api.v1.Condition;
import dev.gamut.api.v1.DeleteRequest;
import dev.gamut.api.v1.Error;
import dev.gamut.api.v1.Fence;
import dev.gamut.api.v1.FieldValue;
import dev.gamut.api.v1.Item;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.ListLocksResponse;
import dev.gamut.api.v1.Lock;
import dev.gamut.api.v1.Node;
import dev.gamut.api.v1.OperationId;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.QueryRequest;
import dev.gamut.api.v1.ReadResult;
import dev.gamut.api.v1.ScanRequest;
import dev.gamut.api.v1.ScanResponse;
import dev.gamut.api.v1.Sibling;
import dev.gamut.api.v1.Step;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.UpdateRequest;
import dev.gamut.api.v1.UpdateResponse;
import dev.gamut.api.v1.Value;
import dev.gamut.api.v1.WriteResponse;
import dev.gamut.backup.item.ItemJsonFormat;
import dev.gamut.base.Bytes;
import dev.gamut.base.Release;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ApiFormats;
import dev.gamut.gateway.GatewayCallRules;
import dev.gamut.gateway.GatewayLockClient;
import dev.gamut.gateway.TransactionRanges;
import dev.gamut.model.Change;
import dev.gamut.model.Context;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.ExactNumbers;
import dev.gamut.model.FieldPath;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexValues;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.LockPage;
import dev.gamut.model.lock.LockView;
import dev.gamut.wire.NodeStatus;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts gRPC requests to calls, and replies to gRPC responses. Every switch over a `oneof` is
/// exhaustive, so that a new case does not compile until it is handled.
final class GrpcConversions {
  private GrpcConversions() {}

  static Bytes bytes(ByteString bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }

  static ByteString bytes(Bytes bytes) {
    return ByteString.copyFrom(bytes.array(), bytes.offset(), bytes.length());
  }

  static dev.gamut.model.Key key(Key key) {
    return new dev.gamut.model.Key(bytes(key.getPartitionKey()), bytes(key.getSortKey()));
  }

  static Key key(dev.gamut.model.Key key) {
    return Key.newBuilder()
        .setPartitionKey(bytes(key.partitionKey()))
        .setSortKey(bytes(key.sortKey()))
        .build();
  }

  static ScanResponse.Row row(Reply.Row row) {
    return ScanResponse.Row.newBuilder().setKey(key(row.key())).setItem(item(row.item())).build();
  }

  static dev.gamut.model.Value value(Value value) {
    return switch (value.getKindCase()) {
      case BYTES -> dev.gamut.model.Value.bytes(bytes(value.getBytes()));
      case DOCUMENT ->
          new dev.gamut.model.Value(
              dev.gamut.model.Value.Kind.DOCUMENT, bytes(value.getDocumentBytes()));
      case KIND_NOT_SET -> throw ApiException.invalid("a value must set bytes or a document");
    };
  }

  /// Converts the value of a gRPC write, and applies its TTL if the request has one.
  static dev.gamut.model.Value kept(Value value, boolean hasTtl, long ttlMillis) {
    return ApiException.reading(
        "ttl_millis: ",
        () -> hasTtl ? value(value).expiringAfter(Duration.ofMillis(ttlMillis)) : value(value));
  }

  static Item item(dev.gamut.model.Item item) {
    Item.Builder sent = Item.newBuilder();
    boolean isSingle = item.siblings().size() == 1;
    if (isSingle) {
      sent.setValue(value(item.single().value())).setVersion(item.single().version().token());
    } else {
      item.siblings().forEach(sibling -> sent.addSiblings(sibling(sibling)));
    }
    if (!isSingle || !item.context().isEmpty()) {
      sent.setContext(Context.of(item).token());
    }
    return sent.build();
  }

  private static Sibling sibling(dev.gamut.model.Item.Sibling sibling) {
    return Sibling.newBuilder()
        .setValue(value(sibling.value()))
        .setVersion(sibling.version().token())
        .build();
  }

  /// Converts a stored value for a gRPC response. An invalid document that an earlier release
  /// stored is sent as bytes, because clients cannot parse a message with a string that is not
  /// UTF-8.
  private static Value value(dev.gamut.model.Value value) {
    Value.Builder sent = Value.newBuilder();
    if (ItemJsonFormat.API.isDocument(value)) {
      sent.setDocumentBytes(bytes(value.bytes()));
    } else {
      sent.setBytes(bytes(value.bytes()));
    }
    return sent.build();
  }

  static dev.gamut.model.Condition condition(Condition condition) {
    if (!condition.getUnknownFields().asMap().isEmpty()) {
      throw unknownCondition();
    }
    dev.gamut.model.Condition ofItem = conditionOfItem(condition);
    return condition.hasFencedBy() ? fenced(condition.getFencedBy(), ofItem) : ofItem;
  }

  /// Returns the error for a condition that this release does not know. Ignoring it would make the
  /// write unconditional.
  static ApiException unknownCondition() {
    return ApiException.invalid(
        "the condition has a field that this node does not support: upgrade the node");
  }

  /// Returns the position at which a scan or query resumes, or null for the first page.
  static @Nullable Bytes resumeToken(ByteString token) {
    return token.isEmpty() ? null : bytes(token);
  }

  static dev.gamut.model.Condition fenced(Fence fence, dev.gamut.model.Condition condition) {
    String fault = dev.gamut.model.Condition.Fenced.fault(fence.getLock(), fence.getToken());
    if (fault != null) {
      throw ApiException.invalid("fenced_by: " + fault);
    }
    return new dev.gamut.model.Condition.Fenced(fence.getLock(), fence.getToken(), condition);
  }

  private static dev.gamut.model.Condition conditionOfItem(Condition condition) {
    return switch (condition.getKindCase()) {
      case ABSENT -> {
        require(condition.getAbsent(), "absent");
        yield new dev.gamut.model.Condition.Absent();
      }
      case PRESENT -> {
        require(condition.getPresent(), "present");
        yield new dev.gamut.model.Condition.Present();
      }
      case VERSION ->
          new dev.gamut.model.Condition.VersionIs(ApiFormats.version(condition.getVersion()));
      case VALUE -> new dev.gamut.model.Condition.ValueIs(value(condition.getValue()));
      case CONTEXT -> ApiFormats.seen(condition.getContext());
      case KIND_NOT_SET -> new dev.gamut.model.Condition.Always();
    };
  }

  /// Rejects a boolean condition that is explicitly set to false. It must not be mistaken for the
  /// opposite condition, or for no condition.
  private static void require(boolean isSet, String name) {
    if (!isSet) {
      throw ApiException.invalid(
          "condition." + name + " is false: omit it, or use the opposite condition");
    }
  }

  static DocumentChange change(UpdateRequest request) {
    return ApiException.reading(
        () -> {
          DocumentChange change = Change.none();
          for (Step step : request.getStepsList()) {
            change = with(change, step);
          }
          change = request.hasInitial() ? change.orCreate(request.getInitial()) : change;
          return request.hasTtlMillis()
              ? change.expiringAfter(Duration.ofMillis(request.getTtlMillis()))
              : change;
        });
  }

  private static DocumentChange with(DocumentChange change, Step step) {
    return switch (step.getKindCase()) {
      case ADD -> add(change, step);
      case SET -> change.setJson(path(step), step.getSet());
      case APPEND -> change.appendJson(path(step), step.getAppend());
      case REMOVE -> {
        if (!step.getRemove()) {
          throw ApiException.invalid("a step's remove is false: set it to true, or omit the step");
        }
        yield change.remove(path(step));
      }
      case KIND_NOT_SET -> throw ApiException.invalid("a step must specify an operation");
    };
  }

  private static FieldPath path(Step step) {
    if (step.getPath().isEmpty()) {
      return FieldPath.dotted(step.getField());
    }
    FieldPath path = FieldPath.parse(step.getPath());
    if (path.isDotted() || !step.getField().isEmpty()) {
      throw ApiException.invalid("a step's path must be a JSON array, and replaces its field");
    }
    return path;
  }

  static Call.Put put(PutRequest request, long timeoutNanos) {
    return new Call.Put(
        request.getTable(),
        key(request.getKey()),
        kept(request.getValue(), request.hasTtlMillis(), request.getTtlMillis()),
        condition(request.getCondition()),
        timeoutNanos);
  }

  static Call.Delete delete(DeleteRequest request, long timeoutNanos) {
    return new Call.Delete(
        request.getTable(), key(request.getKey()), condition(request.getCondition()), timeoutNanos);
  }

  static Call.Update update(UpdateRequest request, long timeoutNanos) {
    return new Call.Update(
        request.getTable(),
        key(request.getKey()),
        change(request),
        condition(request.getCondition()),
        WriteTerms.within(timeoutNanos));
  }

  static Call transact(TransactRequest request, TransactionRanges ranges, long timeoutNanos) {
    return GatewayCallRules.transaction(
        request.getItemsList(),
        item -> GrpcExtendedWrites.ifFields(part(item, ranges, timeoutNanos), item.getIfFields()),
        ranges,
        WriteTerms.within(timeoutNanos));
  }

  private static Call.Part part(
      TransactRequest.Part item, TransactionRanges ranges, long timeoutNanos) {
    return switch (item.getKindCase()) {
      case PUT -> {
        requirePlain(item.getPut().hasOperationId(), item.getPut().getCondition());
        yield Call.Part.of(put(item.getPut(), timeoutNanos));
      }
      case DELETE -> {
        requirePlain(item.getDelete().hasOperationId(), item.getDelete().getCondition());
        yield Call.Part.of(delete(item.getDelete(), timeoutNanos));
      }
      case UPDATE -> {
        requirePlain(item.getUpdate().hasOperationId(), item.getUpdate().getCondition());
        yield Call.Part.of(update(item.getUpdate(), timeoutNanos));
      }
      case CHECK -> {
        TransactRequest.Check check = item.getCheck();
        requirePlain(false, check.getCondition());
        dev.gamut.model.Condition condition = condition(check.getCondition());
        if (condition instanceof dev.gamut.model.Condition.Always) {
          throw ApiException.invalid(
              "a check requires a condition: set absent, present or version");
        }
        yield new Call.Part(check.getTable(), key(check.getKey()), condition, null);
      }
      case RANGE_CHECK -> GrpcRanges.check(item.getRangeCheck(), ranges);
      case RANGE_DELETE -> GrpcRanges.delete(item.getRangeDelete(), ranges);
      case KIND_NOT_SET ->
          throw ApiException.invalid("the item has no operation: set put, delete, update or check");
    };
  }

  private static void requirePlain(boolean hasOperationId, Condition condition) {
    if (hasOperationId) {
      throw ApiException.invalid("set operation_id on the transaction, not on its items");
    }
    if (condition.hasFencedBy() || condition.hasValue() || condition.hasContext()) {
      throw ApiException.invalid(
          "transactions support only the conditions absent, present and version");
    }
  }

  static UpdateResponse updated(UpdateRequest request, Reply reply) {
    UpdateResponse.Builder response = UpdateResponse.newBuilder();
    if (reply instanceof Reply.Written(Outcome.Changed(var version, var numbers), _)) {
      response.setVersion(version.token());
      Iterator<String> each = numbers.iterator();
      change(request).added().forEach(field -> response.putNumbers(field, each.next()));
    }
    return response.build();
  }

  private static DocumentChange add(DocumentChange change, Step step) {
    Addition add = step.getAdd();
    BigDecimal amount = ExactNumbers.parse(add.getAmount());
    boolean isOfItem = step.getField().isEmpty() && step.getPath().isEmpty();
    DocumentChange added = isOfItem ? change.add(amount) : change.add(path(step), amount);
    added = add.hasAtLeast() ? added.atLeast(ExactNumbers.parse(add.getAtLeast())) : added;
    return add.hasAtMost() ? added.atMost(ExactNumbers.parse(add.getAtMost())) : added;
  }

  /// Returns a write with the caller's operation ID. If `hasId` is false, returns it unchanged, and
  /// the gateway's client assigns an ID.
  static Call named(Call write, boolean hasId, OperationId id) {
    return hasId
        ? new Call.Named(
            write,
            ApiFormats.operationId(id.getClient(), id.getSequence(), id.getLowestUnfinished()))
        : write;
  }

  static ScanRange range(ScanRequest request) {
    return switch (request.getRangeCase()) {
      case PREFIX -> new ScanRange.Prefix(bytes(request.getPrefix()));
      case BETWEEN ->
          GatewayCallRules.between(
              bytes(request.getBetween().getFrom()), bytes(request.getBetween().getTo()));
      case WITHIN -> {
        if (request.getWithin().getPartitionKey().isEmpty()) {
          throw ApiException.invalid("within requires a partition_key");
        }
        yield new ScanRange.Within(
            bytes(request.getWithin().getPartitionKey()),
            bytes(request.getWithin().getSortKeyPrefix()));
      }
      case RANGE_NOT_SET -> new ScanRange.All();
    };
  }

  static Error error(ApiError error) {
    @Nullable Version current = error.current();
    Error.Builder message = Error.newBuilder();
    if (error.duplicate() instanceof ApiError.Duplicate(String index, var existing)) {
      message.setIndex(index);
      if (existing != null) {
        message.setExistingKey(key(existing));
      }
    }
    return message
        .setOutcome(error.code().outcome())
        .setCode(error.label())
        .setCause(Objects.requireNonNullElse(error.cause(), ""))
        .setReason(error.reason())
        .setAdvice(error.advice())
        .setCurrentVersion(current == null || current.equals(Version.NONE) ? "" : current.token())
        .build();
  }

  static IndexRange range(QueryRequest request) {
    List<Object> equal = request.getEqualList().stream().map(GrpcConversions::value).toList();
    Object from = request.hasFrom() ? value(request.getFrom()) : null;
    Object to = request.hasTo() ? value(request.getTo()) : null;
    return ApiException.reading(() -> IndexRange.between(request.getIndex(), equal, from, to));
  }

  private static Object value(FieldValue value) {
    return switch (value.getKindCase()) {
      case TEXT -> value.getText();
      case FLAG -> value.getFlag();
      case NUMBER -> {
        if (!Double.isFinite(value.getNumber())) {
          throw ApiException.invalid("an index cannot store the number " + value.getNumber());
        }
        yield new BigDecimal(Double.toString(value.getNumber()));
      }
      case DECIMAL -> decimal(value.getDecimal());
      case KIND_NOT_SET ->
          throw ApiException.invalid("a value must set text, number, decimal or flag");
    };
  }

  private static BigDecimal decimal(String text) {
    // The time to parse a number is quadratic in its length.
    if (text.length() <= Limits.INDEX_TEXT_SIZE_MAX
        && ApiException.reading("decimal: ", () -> IndexValues.parse(text))
            instanceof BigDecimal number) {
      return number;
    }
    throw ApiException.invalid(
        "decimal must be a JSON number of at most " + Limits.INDEX_TEXT_SIZE_MAX + " characters");
  }

  static GatewayLockClient.Wanted wanted(AcquireLockRequest request) {
    String owner = request.getOwner();
    if (owner.isEmpty()) {
      owner =
          Claim.unnamedOwner(
              "gRPC",
              ServiceRequestContext.current().remoteAddress().getAddress().getHostAddress());
    }
    return new GatewayLockClient.Wanted(
        request.getLock(),
        request.getClaim(),
        owner,
        request.getLeaseMillis(),
        request.getWaitMillis(),
        Integer.toUnsignedLong(request.getPermits()));
  }

  static ListLocksResponse locks(LockPage page) {
    ListLocksResponse.Builder response = ListLocksResponse.newBuilder().setMore(!page.isWhole());
    page.locks().forEach(lock -> response.addLocks(lock(lock)));
    return response.build();
  }

  private static Lock lock(LockView lock) {
    Lock.Builder message =
        Lock.newBuilder()
            .setName(lock.name())
            .setPermits(lock.permits())
            .setWaiting(lock.waiting());
    lock.holders().forEach(holder -> message.addHolders(claim(holder)));
    lock.waiters().forEach(waiter -> message.addWaiters(claim(waiter)));
    return message.build();
  }

  private static Lock.Claim claim(LockView.Member member) {
    return Lock.Claim.newBuilder()
        .setOwner(member.owner())
        .setClaim(member.claim().toString())
        .setFencingToken(member.token())
        .setSinceMillis(member.sinceMillis())
        .setLeaseMillis(member.leaseMillis())
        .setLeftMillis(member.leftMillis())
        .build();
  }

  static WriteResponse written(Reply reply) {
    return WriteResponse.newBuilder().setVersion(version(reply)).build();
  }

  static String version(Reply reply) {
    return reply instanceof Reply.Written(Outcome.Applied(var version), _) ? version.token() : "";
  }

  static ReadResult read(Reply reply) {
    ReadResult.Builder result = ReadResult.newBuilder();
    ApiError error = ApiError.of(reply);
    if (error != null) {
      result.setError(error(error));
    } else if (reply instanceof Reply.Read(dev.gamut.model.Item item, _) && item != null) {
      result.setItem(item(item));
    }
    return result.build();
  }

  static Call.Entry entry(BatchPutRequest.Entry entry) {
    return new Call.Entry(
        key(entry.getKey()),
        kept(entry.getValue(), entry.hasTtlMillis(), entry.getTtlMillis()),
        condition(entry.getCondition()));
  }

  static BatchPutResponse results(BatchPutRequest request, List<Reply> replies) {
    BatchPutResponse.Builder response = BatchPutResponse.newBuilder();
    for (int i = 0; i < replies.size(); i++) {
      Reply reply = replies.get(i);
      if (ApiError.of(reply) == null) {
        response.addResultsBuilder().setVersion(version(reply));
        continue;
      }
      // The entry's condition explains the failure.
      Call.Entry entry = entry(request.getEntries(i));
      Call put = new Call.Put(request.getTable(), entry.key(), entry.value(), entry.condition(), 1);
      response
          .addResultsBuilder()
          .setError(error(Objects.requireNonNull(ApiError.ofCall(put, reply))));
    }
    return response.build();
  }

  static Node node(Reply.MemberStatus member) {
    Node.Builder node =
        Node.newBuilder()
            .setId(member.member().id().value())
            .setAddress(member.member().address())
            .setHttpAddress(member.member().httpAddress())
            .setSite(member.member().site())
            .setMembership(member.member().state().label())
            .setTrouble(member.trouble());
    NodeStatus status = member.status();
    if (status != null) {
      long leading = status.replicas().stream().filter(r -> r.role().equals("leader")).count();
      node.setMode(status.mode())
          .setUptimeMillis(status.uptimeMillis())
          .setReplicas(status.replicas().size())
          .setLeading((int) leading);
      Release release = status.release();
      node.setRelease(release == null ? "" : release.toString());
    }
    return node.build();
  }

  static dev.gamut.model.Condition expected(CompareAndSetRequest request) {
    var expected = new dev.gamut.model.Condition.ValueIs(value(request.getExpected()));
    return request.hasFencedBy() ? fenced(request.getFencedBy(), expected) : expected;
  }
}
