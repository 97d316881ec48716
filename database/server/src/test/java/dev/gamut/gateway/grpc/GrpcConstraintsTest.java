package dev.gamut.gateway.grpc;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.gamut.api.v1.BatchPutRequest;
import dev.gamut.api.v1.Condition;
import dev.gamut.api.v1.CreateSynchronousIndexRequest;
import dev.gamut.api.v1.CreateTableRequest;
import dev.gamut.api.v1.DeleteRequest;
import dev.gamut.api.v1.DescribeIndexRequest;
import dev.gamut.api.v1.DescribeTableRequest;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.IndexStatus;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.ListIndexDuplicatesRequest;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.ScanRequest;
import dev.gamut.api.v1.Table;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.Value;
import dev.gamut.api.v1.WriteItemRequest;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests ranges in transactions and unique indexes over gRPC.
@Timeout(120)
final class GrpcConstraintsTest {
  private static EmbeddedCluster cluster;
  private static ManagedChannel channel;
  private static GamutGrpc.GamutBlockingStub stub;

  @BeforeAll
  static void open() {
    cluster = Gamut.embedded(EmbeddedConfig.inMemory().withHttp());
    channel =
        NettyChannelBuilder.forTarget(cluster.httpAddresses().getFirst()).usePlaintext().build();
    stub = GamutGrpc.newBlockingStub(channel);
  }

  @AfterAll
  static void close() {
    channel.shutdownNow();
    cluster.close();
  }

  private static String table(String name) {
    Table.Builder table = Table.newBuilder().setName(name).setPartitions(2);
    return stub.createTable(CreateTableRequest.newBuilder().setTable(table).build())
        .getTable()
        .getName();
  }

  private static Key key(String partitionKey, String sortKey) {
    return Key.newBuilder()
        .setPartitionKey(ByteString.copyFromUtf8(partitionKey))
        .setSortKey(ByteString.copyFromUtf8(sortKey))
        .build();
  }

  private static PutRequest put(String table, Key key, String n) {
    Value.Builder value = Value.newBuilder().setDocument("{\"n\":" + n + "}");
    return PutRequest.newBuilder().setTable(table).setKey(key).setValue(value).build();
  }

  private static IndexStatus createUnique(String table) {
    return stub.createSynchronousIndex(
        CreateSynchronousIndexRequest.newBuilder()
            .setTable(table)
            .setName("by-n")
            .addFields("n")
            .setUnique(true)
            .build());
  }

  private static Metadata failure(Status.Code code, Executable call) {
    StatusRuntimeException error = assertThrows(StatusRuntimeException.class, call);
    assertEquals(code, error.getStatus().getCode(), error.toString());
    return requireNonNull(error.getTrailers());
  }

  private static @Nullable String text(Metadata trailers, String name) {
    return trailers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
  }

  private static byte @Nullable [] bytes(Metadata trailers, String name) {
    return trailers.get(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER));
  }

  /// The trailers must fit a client's default limit, even with the longest key.
  @ParameterizedTest
  @ValueSource(ints = {2, 1_000, 4_090})
  void everyWriteReportsTheExactExistingKey(int length) {
    String table = table("users" + length);
    assertEquals(IndexStatus.State.STATE_READY, createUnique(table).getState());
    byte[] binary = new byte[length];
    Arrays.fill(binary, (byte) 0xfe);
    Key owner = key("", "a/'%+").toBuilder().setPartitionKey(ByteString.copyFrom(binary)).build();
    var _ = stub.put(put(table, owner, "1"));
    PutRequest put = put(table, key("k".repeat(1_000), ""), "1");
    TransactRequest.Builder transaction = TransactRequest.newBuilder();
    transaction.addItemsBuilder().setPut(put);
    for (Executable write :
        List.<Executable>of(
            () -> stub.put(put),
            () -> stub.writeItem(WriteItemRequest.newBuilder().setPut(put).build()),
            () -> stub.transact(transaction.build()))) {
      Metadata trailers = failure(Status.Code.ALREADY_EXISTS, write);
      assertEquals("duplicate_value", text(trailers, "gamut-code"));
      assertEquals("duplicate", text(trailers, "gamut-cause"));
      assertEquals("by-n", text(trailers, "gamut-index"));
      assertArrayEquals(binary, bytes(trailers, "gamut-existing-key-bin"));
      assertArrayEquals(
          owner.getSortKey().toByteArray(), bytes(trailers, "gamut-existing-sort-bin"));
    }
    BatchPutRequest.Builder batch = BatchPutRequest.newBuilder().setTable(table);
    batch.addEntriesBuilder().setKey(put.getKey()).setValue(put.getValue());
    var error = stub.batchPut(batch.build()).getResults(0).getError();
    assertEquals(
        List.of("duplicate_value", "duplicate", "by-n", owner),
        List.of(error.getCode(), error.getCause(), error.getIndex(), error.getExistingKey()));
  }

  @Test
  void aBuildReportsExactValuesAndCompletesAfterARepair() {
    String table = table("twins");
    String number = "12345678901234567890123";
    var _ = stub.put(put(table, key("a", ""), number));
    var _ = stub.put(put(table, key("b", "1"), number));
    Metadata trailers = failure(Status.Code.ALREADY_EXISTS, () -> createUnique(table));
    assertEquals("duplicate_value", text(trailers, "gamut-code"));
    var duplicate =
        stub.listIndexDuplicates(
                ListIndexDuplicatesRequest.newBuilder().setTable(table).setIndex("by-n").build())
            .getDuplicates(0);
    assertEquals(List.of(number), duplicate.getValuesList());
    assertEquals(List.of(key("a", ""), key("b", "1")), duplicate.getKeysList());
    var _ = stub.delete(DeleteRequest.newBuilder().setTable(table).setKey(key("a", "")).build());
    IndexStatus status =
        stub.describeIndex(
            DescribeIndexRequest.newBuilder()
                .setTable(table)
                .setIndex("by-n")
                .setWaitMillis(60_000)
                .build());
    assertEquals(IndexStatus.State.STATE_READY, status.getState());
    assertEquals(
        status,
        stub.describeTable(DescribeTableRequest.newBuilder().setName(table).build())
            .getIndexStatuses(0));
  }

  @Test
  void aTransactionChecksAndDeletesRanges() {
    String table = table("bookings");
    String version = stub.put(put(table, key("room", "1"), "1")).getVersion();
    TransactRequest.KeyRange.Builder room =
        TransactRequest.KeyRange.newBuilder()
            .setWithin(
                ScanRequest.Within.newBuilder().setPartitionKey(ByteString.copyFromUtf8("room")));
    TransactRequest.Builder booking = TransactRequest.newBuilder();
    booking
        .addItemsBuilder()
        .getCheckBuilder()
        .setTable(table)
        .setKey(key("room", "1"))
        .setCondition(Condition.newBuilder().setVersion(version));
    booking.addItemsBuilder().getRangeCheckBuilder().setTable(table).setKeys(room).addIfOnly(0);
    booking.addItemsBuilder().setPut(put(table, key("room", "2"), "2"));
    var _ = failure(Status.Code.INVALID_ARGUMENT, () -> stub.transact(booking.build()));
    var _ = stub.transactItems(booking.build());
    Metadata trailers =
        failure(Status.Code.FAILED_PRECONDITION, () -> stub.transactItems(booking.build()));
    assertEquals("1", text(trailers, "gamut-item"));
    assertEquals("conflict", text(trailers, "gamut-cause"));

    TransactRequest.Builder clear = TransactRequest.newBuilder();
    clear.addItemsBuilder().getRangeDeleteBuilder().setTable(table);
    var _ = failure(Status.Code.INVALID_ARGUMENT, () -> stub.transactItems(clear.build()));
    clear.getItemsBuilder(0).getRangeDeleteBuilder().setKeys(room);
    var _ = stub.transactItems(clear.build());
    assertFalse(
        stub.get(GetRequest.newBuilder().setTable(table).setKey(key("room", "2")).build())
            .hasItem());
  }
}
