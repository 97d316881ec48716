package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.testing.CodecCheck;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every codec of the model, and the bytes of each format as they were first written down.
@Tag("randomized")
final class ModelCodecTest {
  private static final Version VERSION =
      new Version(new HybridTime(0x0102030405060708L), new Dot(9, 300));

  @Test
  void values() {
    new CodecCheck<>(ModelSamples::value, Value::write, Value::read).run(1);
  }

  @Test
  void items() {
    new CodecCheck<>(ModelSamples::item, Item::write, Item::read).run(2);
    new CodecCheck<>(
            ModelSamples::item, (item, out) -> out.raw(item.encode()), in -> Item.decode(in.rest()))
        .run(3);
  }

  @Test
  void conditions() {
    new CodecCheck<>(ModelSamples::condition, Condition::write, Condition::read).run(4);
  }

  @Test
  void changes() {
    new CodecCheck<>(ModelSamples::change, DocumentChange::write, DocumentChange::read).run(23);
    new CodecCheck<>(ModelSamples::outcome, Outcome::write, Outcome::read).run(24);
  }

  @Test
  void contexts() throws MalformedException {
    new CodecCheck<>(ModelSamples::context, Context::write, Context::read).run(21);
    Context context = ModelSamples.context(dev.gamut.base.RandomSource.seeded(22));
    String token = context.token();
    assertEquals(context, Context.parse(token));
    for (int i = 0; i < token.length(); i++) {
      String cut = token.substring(0, i);
      assertThrows(MalformedException.class, () -> Context.parse(cut));
    }
    assertThrows(MalformedException.class, () -> Context.parse("x" + token.substring(1)));
    assertThrows(MalformedException.class, () -> Context.parse("no such thing!"));
  }

  @Test
  void concurrentItemsKeepTheirBytes() {
    Item item =
        new Item(
            List.of(
                new Item.Sibling(VERSION, Value.bytes(Bytes.utf8("v")), new WriteName(5, 6)),
                new Item.Sibling(VERSION, Value.TOMBSTONE)),
            dev.gamut.base.Frontier.ofRange(9, 1, 299));
    assertEquals(
        "0202"
            + "080706050403020109000000000000002c01000000000000"
            + "0506"
            + "000176"
            + "080706050403020109000000000000002c01000000000000"
            + "00"
            + "ff00"
            + "01090100aa02",
        item.encode().toHex());
  }

  @Test
  void outcomes() {
    new CodecCheck<>(ModelSamples::outcome, Outcome::write, Outcome::read).run(5);
  }

  @Test
  void levels() {
    new CodecCheck<>(ModelSamples::level, Level::write, Level::read).run(6);
  }

  @Test
  void operationIds() {
    new CodecCheck<>(ModelSamples::operation, OperationId::write, OperationId::read).run(7);
  }

  @Test
  void receipts() {
    new CodecCheck<>(ModelSamples::receipt, Receipt::write, Receipt::read).run(8);
  }

  @Test
  void members() {
    new CodecCheck<>(
            ModelSamples::member,
            (member, out) -> member.write(out, Catalog.LAST_FORMAT),
            in -> Member.read(in, Catalog.LAST_FORMAT))
        .run(9);
  }

  @Test
  void tableSpecs() {
    new CodecCheck<>(ModelSamples::spec, TableSpec::write, TableSpec::read).run(10);
  }

  @Test
  void partitionDescriptors() {
    new CodecCheck<>(
            ModelSamples::descriptor, PartitionDescriptor::write, PartitionDescriptor::read)
        .run(11);
  }

  @Test
  void tables() {
    new CodecCheck<>(ModelSamples::table, Table::write, Table::read).run(12);
  }

  @Test
  void tablesWithIndexes() {
    new CodecCheck<>(
            ModelSamples::indexedTable,
            (table, out) -> table.write(out, Catalog.FORMAT_INDEXED),
            in -> Table.read(in, Catalog.FORMAT_INDEXED))
        .run(14);
    new CodecCheck<>(
            entropy -> {
              Table table = ModelSamples.indexedTable(entropy);
              return table.with(table.spec().with(ModelSamples.degradation(entropy)));
            },
            (table, out) -> table.write(out, Catalog.FORMAT_FLAGS),
            in -> Table.read(in, Catalog.FORMAT_FLAGS))
        .run(15);
  }

  @Test
  void flags() {
    new CodecCheck<>(ModelSamples::flag, Flag::write, Flag::read).run(16);
  }

  @Test
  void numbersThatDoNotFitAreRefusedAndNotCut() {
    ByteWriter spec = new ByteWriter();
    spec.text("t").u8(StrategyKind.CONSENSUS.code()).u8(0);
    spec.varint((1L << 32) + 4).varint(3).varint(0);
    refused(spec, TableSpec::read);
    ByteWriter negative = new ByteWriter();
    negative.text("t").u8(StrategyKind.CONSENSUS.code()).u8(0);
    negative.varint(-(1L << 32) + 4).varint(3).varint(0);
    refused(negative, TableSpec::read);
    ByteWriter receipt = new ByteWriter();
    receipt.u8(0).u8(0).varint((1L << 32) + 1).varint(1).u8(0).u8(0).varint(1);
    VERSION.write(receipt);
    refused(receipt, Receipt::read);
    ByteWriter descriptor = new ByteWriter();
    descriptor.varint(1).varint((1L << 32) + 1).varint(1).varint(1).bytes(Bytes.EMPTY);
    refused(descriptor.bool(false).u8(1).varint(1), PartitionDescriptor::read);
    ByteWriter replica = new ByteWriter();
    replica.varint(1).varint(1).varint(1).varint(1).bytes(Bytes.EMPTY).bool(false);
    refused(replica.u8(1).varint((1L << 32) + 1), PartitionDescriptor::read);
  }

  @Test
  void aTableWithoutPartitionsIsRefused() {
    ByteWriter out = new ByteWriter();
    out.varint(1);
    new TableSpec("t", StrategyKind.CONSENSUS, PartitionBy.HASH, 1, 3, List.of()).write(out);
    refused(out.varint(0), Table::read);
  }

  private static <T> void refused(ByteWriter out, CodecCheck.Reader<T> reader) {
    Bytes bytes = out.take();
    assertThrows(MalformedException.class, () -> reader.read(new ByteReader(bytes)));
  }

  /// The golden bytes of format 1: never rewritten. Data on disks and nodes of other versions has
  /// them.
  @Test
  void itemFormatOne() throws MalformedException {
    Item item = Item.of(VERSION, Value.bytes(Bytes.utf8("hi")));
    String golden =
        "0101" + "0807060504030201" + "0900000000000000" + "2c01000000000000" + "00026869";
    assertEquals(golden, item.encode().toHex());
    assertEquals(item, Item.decode(Bytes.wrap(HexFormat.of().parseHex(golden))));
  }

  /// The golden bytes of a value that expires.
  @Test
  void expiringValue() throws MalformedException {
    Value value = Value.text("hi").expiringAfter(Duration.ofSeconds(1));
    ByteWriter out = new ByteWriter();
    value.write(out);
    Bytes encoded = out.take();
    assertEquals("40" + "e807" + "026869", encoded.toHex());
    assertEquals(1_000, Value.read(new ByteReader(encoded)).ttlMillis());
  }
}
