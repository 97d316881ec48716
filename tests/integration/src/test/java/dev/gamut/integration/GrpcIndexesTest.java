package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.api.v1.Addition;
import dev.gamut.api.v1.CreateIndexRequest;
import dev.gamut.api.v1.DescribeTableRequest;
import dev.gamut.api.v1.DropIndexRequest;
import dev.gamut.api.v1.FieldValue;
import dev.gamut.api.v1.Index;
import dev.gamut.api.v1.QueryRequest;
import dev.gamut.api.v1.QueryResponse;
import dev.gamut.api.v1.ScanResponse.Row;
import dev.gamut.api.v1.Step;
import dev.gamut.api.v1.UpdateRequest;
import dev.gamut.api.v1.Value;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Table;
import dev.gamut.testkit.GamutCluster;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Indexes and times to live over gRPC.
@GamutCluster(http = true)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class GrpcIndexesTest extends GrpcTests {
  GrpcIndexesTest(EmbeddedCluster cluster, Table table) {
    super(cluster, table);
  }

  @Test
  void fieldsAreChangedWhereTheyAre() {
    UpdateRequest.Builder sale =
        UpdateRequest.newBuilder()
            .setTable(table)
            .setKey(key("tv"))
            .addSteps(Step.newBuilder().setField("name").setSet("\"TV\""))
            .addSteps(
                Step.newBuilder()
                    .setField("count")
                    .setAdd(Addition.newBuilder().setAmount("-1").setAtLeast("0")));
    assertStatus(Status.Code.FAILED_PRECONDITION, () -> gamut.update(sale.build()));
    sale.setInitial("{\"count\":1}");
    assertEquals(Map.of("count", "0"), gamut.update(sale.build()).getNumbersMap());
    assertStatus(Status.Code.FAILED_PRECONDITION, () -> gamut.update(sale.build()));
    sale.addSteps(Step.newBuilder().setField("count"));
    assertStatus(Status.Code.INVALID_ARGUMENT, () -> gamut.update(sale.build()));
  }

  @Test
  void aDecimalFindsAnIntegerThatADoubleCannotExpress() {
    Index index = Index.newBuilder().setName("by-id").addFields("id").build();
    gamut.createIndex(CreateIndexRequest.newBuilder().setTable(table).setIndex(index).build());
    for (String id : List.of("9007199254740992", "9007199254740993")) {
      gamut.put(
          put(id, "").setValue(Value.newBuilder().setDocument("{\"id\":" + id + "}")).build());
    }
    QueryRequest.Builder query = QueryRequest.newBuilder().setTable(table).setIndex("by-id");
    query.addEqual(FieldValue.newBuilder().setDecimal("9007199254740993"));
    assertEquals(
        List.of(key("9007199254740993")),
        gamut.query(query.build()).getRowsList().stream().map(Row::getKey).toList());
    for (String invalid : List.of("", "true", "1e99999999999")) {
      query.setEqual(0, FieldValue.newBuilder().setDecimal(invalid));
      assertStatus(Status.Code.INVALID_ARGUMENT, () -> gamut.query(query.build()));
    }
  }

  @Test
  void documentsAreFoundByAnIndexAndExpire() {
    Index index = Index.newBuilder().setName("by-n").addFields("n").build();
    gamut.createIndex(CreateIndexRequest.newBuilder().setTable(table).setIndex(index).build());
    Value document = Value.newBuilder().setDocument("{\"n\": 7}").build();
    gamut.put(put("stays", "").setValue(document).build());
    gamut.put(put("goes", "").setValue(document).setTtlMillis(1).build());
    QueryRequest.Builder query = QueryRequest.newBuilder().setTable(table).setIndex("by-n");
    QueryResponse found = gamut.query(query.addEqual(FieldValue.newBuilder().setNumber(7)).build());
    assertEquals(List.of(key("stays")), found.getRowsList().stream().map(Row::getKey).toList());
    var describe = DescribeTableRequest.newBuilder().setName(table).build();
    assertEquals(List.of(index), gamut.describeTable(describe).getIndexesList());
    var drop = DropIndexRequest.newBuilder().setTable(table).setIndex("by-n").build();
    gamut.dropIndex(drop);
    assertStatus(Status.Code.NOT_FOUND, () -> gamut.dropIndex(drop));
  }
}
