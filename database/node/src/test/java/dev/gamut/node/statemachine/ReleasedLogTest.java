package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// What a release has written to its logs is applied after an upgrade, too, and must come to what
/// it came to there. `log-RELEASE.txt` has each command with its result, as that release gave it,
/// and behind an empty line the items that it left. Never rewritten.
final class ReleasedLogTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final TableStateMachine machine =
      new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0));

  private static List<String> lines(String name) throws IOException {
    try (InputStream in = ReleasedLogTest.class.getResourceAsStream("/statemachine/" + name)) {
      byte[] text = Objects.requireNonNull(in, name).readAllBytes();
      return new String(text, StandardCharsets.UTF_8).lines().toList();
    }
  }

  private static Bytes bytes(String hex) {
    return Bytes.wrap(HexFormat.of().parseHex(hex));
  }

  private Result apply(long index, Bytes command) {
    Store.Batch batch = new Store.Batch();
    List<Result> results = new ArrayList<>();
    LogEntry entry = new LogEntry(index, 1, HybridTime.ofMillis(10 * index), command);
    machine.apply(entry, batch, results::add);
    loop.settle();
    machine.save(batch);
    store.write(batch);
    machine.written();
    return results.getFirst();
  }

  /// The text of a refusal is no part of the state.
  private static Object kept(Result result) {
    return result instanceof Result.Refused refused ? refused.reason() : result;
  }

  @Test
  void transactionsOfTheFirstReleaseThatHadThemComeToTheSame()
      throws IOException, MalformedException {
    List<String> lines = lines("log-7e24ae45.txt");
    int end = lines.indexOf("");
    for (int i = 0; i < end; i++) {
      String[] words = lines.get(i).split(" ", -1);
      Result expected = Result.read(new ByteReader(bytes(words[1])));
      assertEquals(kept(expected), kept(apply(i + 1, bytes(words[0]))), "entry " + (i + 1));
    }
    Bytes from = StoreKeys.itemsFrom(DESCRIPTOR);
    Store.Range items =
        new Store.Range(from, StoreKeys.itemsTo(DESCRIPTOR), Integer.MAX_VALUE, Integer.MAX_VALUE);
    assertEquals(
        lines.subList(end + 1, lines.size()),
        store.look(items).entries().stream()
            .map(item -> item.key().toHex() + " " + item.value().toHex())
            .toList());
  }
}
