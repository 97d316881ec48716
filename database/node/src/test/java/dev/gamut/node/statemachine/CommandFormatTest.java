package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Condition;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.IndexDefinition;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeLock;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.SnapshotStep;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CommandFormatTest {
  /// Golden bytes: logs contain them, and later releases read them.
  private static final String FORMAT_7 =
      "0702ac0205010000000000000000320563617274730400080300020200000000000106000000";

  private static final String FORMAT_8 = "0802ac02050100000000000000001e0206090000000100030200016b";

  @Test
  void format8IsWrittenAndReadAsInItsSample() throws MalformedException {
    TransactionRequest prepare =
        new TransactionRequest.Prepare(
            new PartitionId(6),
            9,
            List.of(
                new TransactionRequest.Step(
                    0, new TableId(3), Bytes.utf8("k"), new Condition.Present(), null)));
    Command command =
        new Command(
            2, new OperationId(300, 5, 4, HybridTime.ZERO), new Operation.OfTransaction(prepare));
    assertEquals(FORMAT_8, command.encode().toHex());
    assertEquals(command, Command.decode(Bytes.wrap(HexFormat.of().parseHex(FORMAT_8))));
  }

  @Test
  void format10IsWrittenAndReadAsInItsSample() throws MalformedException {
    String sample = "0a02001e05ac02050900000001";
    Operation finish =
        new Operation.OfTransaction(
            new TransactionRequest.Finish(new TransactionId(300, 5, 9), true));
    Command command = new Command(2, OperationId.NONE, finish).asRevisedStep();
    assertEquals(sample, command.encode().toHex());
    assertEquals(command, Command.decode(Bytes.wrap(HexFormat.of().parseHex(sample))));
  }

  @Test
  void aFinishOfSeveralTransactionsIsWrittenAndReadAsInItsSample() throws MalformedException {
    String sample = "0a02001e1102ac02050900000007010a000000";
    List<TransactionId> ids = List.of(new TransactionId(300, 5, 9), new TransactionId(7, 1, 10));
    Operation finish = new Operation.OfTransaction(new TransactionRequest.FinishAll(ids));
    Command command = new Command(2, OperationId.NONE, finish).asRevisedStep();
    assertEquals(sample, command.encode().toHex());
    assertEquals(command, Command.decode(Bytes.wrap(HexFormat.of().parseHex(sample))));
  }

  @Test
  void aPrepareWithRangesIsWrittenAndReadAsInItsSample() throws MalformedException {
    RangeLock.IndexBounds query =
        new RangeLock.IndexBounds(
            new IndexSpec(4, "i", List.of("n")), Bytes.utf8("b"), null, Bytes.utf8("c"), true);
    RangeLock range =
        new RangeLock(
            Bytes.EMPTY,
            Bytes.utf8("z"),
            new RangeRead.Keys(null, Bytes.utf8("a"), null),
            Filter.eq("n", 1),
            query);
    TransactionRequest.Voting voting =
        new TransactionRequest.Voting(List.of(range), new TableId(5), 7);
    assertSample(
        "0802ac02050100000000000000001e0d060900000000010001017a010161000101010100016e0001"
            + "01310104016901016e01620001016301050700000000000000",
        new Command(
            2,
            new OperationId(300, 5, 4, HybridTime.ZERO),
            new Operation.OfTransaction(
                new TransactionRequest.Prepare(
                    new PartitionId(6), 9, List.of(), List.of(), 0, voting))));
  }

  @Test
  void aConclusionIsWrittenAndReadAsInItsSample() throws MalformedException {
    Conclusion conclusion =
        new Conclusion(
            new TransactionId(300, 5, 9),
            3,
            List.of(new PartitionId(6)),
            List.of(new RowChange(0, new TableId(5), Key.of("v", "k"), true)),
            new Outcome.Aborted(0, "x"));
    Operation delete = new Operation.Delete(Bytes.utf8("k"), new Condition.Always());
    assertSample(
        "21020003016b00ac0205090000000301060100050176016b010105010178",
        new Command(2, OperationId.NONE, delete).concluding(conclusion));
  }

  @Test
  void indexDefinitionsAreWrittenAndReadAsInTheirSample() throws MalformedException {
    IndexDefinition index =
        new IndexDefinition(new TableId(5), IndexSpec.global("i", "n"), true, PartitionBy.HASH);
    Operation define =
        new Operation.OfTransaction(new TransactionRequest.DefineIndexes(8, List.of(index)));
    assertSample("0602001e1008010500016901016e0101", new Command(2, OperationId.NONE, define));
  }

  private static void assertSample(String sample, Command command) throws MalformedException {
    assertEquals(sample, command.encode().toHex());
    assertEquals(command, Command.decode(Bytes.wrap(HexFormat.of().parseHex(sample))));
  }

  @Test
  void format11IsWrittenAndReadAsInItsSample() throws MalformedException {
    String sample = "0b02002e090000000000000001";
    Command command =
        new Command(
            2, OperationId.NONE, new Operation.SnapshotOperation(9, SnapshotStep.OPEN, List.of()));
    assertEquals(sample, command.encode().toHex());
    assertEquals(command, Command.decode(Bytes.wrap(HexFormat.of().parseHex(sample))));
  }

  @Test
  void aCommandThatRetainsFencingTokensIsWrittenAndReadAsInItsSample() throws MalformedException {
    String sample = "41020003016b06016c0700";
    Operation delete =
        new Operation.Delete(Bytes.utf8("k"), new Condition.Fenced("l", 7, new Condition.Always()));
    Command command = new Command(2, OperationId.NONE, delete).retainingFences();
    assertEquals(sample, command.encode().toHex());
    assertEquals(command, Command.decode(Bytes.wrap(HexFormat.of().parseHex(sample))));
  }

  @Test
  void format7IsWrittenAndReadAsInItsSample() throws MalformedException {
    Command command =
        new Command(
            2,
            new OperationId(300, 5, 4, HybridTime.ZERO),
            new CatalogChange.MigrateTable(TableSpec.leaderless("carts").forNodes(3)));
    assertEquals(Command.FORMAT_IDENTITY, command.format());
    assertEquals(FORMAT_7, command.encode().toHex());
    assertEquals(command, Command.decode(Bytes.wrap(HexFormat.of().parseHex(FORMAT_7))));
  }
}
