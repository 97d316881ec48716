package dev.gamut.gateway.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.gamut.api.v1.AlterTableRequest;
import dev.gamut.api.v1.DescribeTableResponse;
import dev.gamut.api.v1.Index;
import dev.gamut.api.v1.Partition;
import dev.gamut.api.v1.Table;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayIndexes;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Converts table definitions to and from gRPC messages. Each field has the JSON name of its table
/// option: the field `ttl_millis` is the option `ttlMillis`.
final class GrpcTableMessages {
  private GrpcTableMessages() {}

  /// Converts a gRPC message to the specification of a table to create. A field that is 0, false or
  /// empty counts as unspecified.
  static TableSpec read(Table table) {
    Map<String, FieldDescriptor> fields = new HashMap<>();
    table.getAllFields().keySet().forEach(field -> fields.put(field.getJsonName(), field));
    Map<String, Object> said = new HashMap<>();
    for (TableOption<?> option : TableOptions.ALL) {
      FieldDescriptor field = fields.get(option.shownName());
      if (field != null) {
        said.put(option.name(), value(option, field, table.getField(field)));
      }
    }
    return ApiException.reading(() -> TableOptions.create(table.getName(), said));
  }

  private static Object value(TableOption<?> option, FieldDescriptor field, Object value) {
    if (value instanceof List<?> keys) {
      return keys.stream().map(key -> GrpcConversions.bytes((ByteString) key)).toList();
    }
    Object number =
        switch (field.getType()) {
          case UINT32 -> Integer.toUnsignedString((Integer) value);
          case UINT64 -> Long.toUnsignedString((Long) value);
          default -> value;
        };
    return option.shownName().equals(option.name()) ? number : number + "ms";
  }

  static CatalogChange alteration(AlterTableRequest request) {
    Map<String, String> said = request.getOptionsMap();
    if (said.isEmpty()) {
      throw ApiException.invalid("nothing to change: specify an option and its new value");
    }
    return ApiException.reading(
        () -> new CatalogChange.AlterTable(request.getName(), TableAlteration.parse(said)));
  }

  static Table write(TableSpec spec) {
    Table.Builder table = Table.newBuilder().setName(spec.name());
    Map<String, Object> shown = TableOptions.fields(spec);
    for (FieldDescriptor field : Table.getDescriptor().getFields()) {
      Object value = shown.get(field.getJsonName());
      if (value instanceof List<?> keys) {
        keys.forEach(key -> table.addRepeatedField(field, GrpcConversions.bytes((Bytes) key)));
      } else if (value != null) {
        table.setField(field, value);
      }
    }
    return table.build();
  }

  static IndexSpec index(Index asked) {
    IndexSpec index = new IndexSpec(asked.getName(), asked.getFieldsList());
    return index.with(asked.getGlobal() ? IndexSpec.Scope.GLOBAL : IndexSpec.Scope.LOCAL);
  }

  static DescribeTableResponse description(GatewayIndexes.DescribedTable described) {
    dev.gamut.model.Table table = described.table();
    DescribeTableResponse.Builder response =
        DescribeTableResponse.newBuilder().setTable(write(table.spec()));
    table.partitions().forEach(partition -> response.addPartitions(partition(partition)));
    for (GatewayIndexes.Description index : described.indexes()) {
      var status = GrpcIndexes.status(index);
      response.addIndexes(status.getIndex()).addIndexStatuses(status);
    }
    return response.build();
  }

  private static Partition partition(PartitionDescriptor descriptor) {
    return Partition.newBuilder()
        .setId(descriptor.id().value())
        .addAllReplicas(descriptor.replicas().stream().map(NodeId::value).toList())
        .setFrom(GrpcConversions.bytes(descriptor.from()))
        .build();
  }
}
