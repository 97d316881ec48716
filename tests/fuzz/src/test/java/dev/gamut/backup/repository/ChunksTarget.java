package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.fuzz.FuzzTarget;
import dev.gamut.fuzz.Inputs;
import dev.gamut.fuzz.JsonSamples;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that the chunks of a backup region are rejected only with [BackupException], and
/// otherwise yield the lines that a simple model of the delta format predicts.
///
/// Form feeds separate the chunks of an input. The target stores each under its correct digest,
/// compressed after the tag `z` and as it is after any other.
public final class ChunksTarget implements FuzzTarget {
  private static final String SEPARATOR = "\f";
  private static final int CHUNKS_MAX = 8;

  @Override
  public List<Bytes> seeds(RandomSource random) throws IOException {
    List<String> items = JsonSamples.exportedItems(random);
    return List.of(
        seed(items, List.of(items.getLast())),
        seed(List.of("a", "b", "c", "d"), List.of("a", "e", "c", "d")),
        Inputs.tagged('r', Inputs.gzip(Bytes.wrap(BackupChunkReader.join(List.of("a"))))));
  }

  private static Bytes seed(List<String> before, List<String> after) {
    List<String> chunks =
        Stream.of(
                before,
                BackupChunkReader.changes(before, after),
                BackupChunkReader.changes(after, before))
            .map(lines -> Bytes.wrap(BackupChunkReader.join(lines)).toUtf8())
            .toList();
    return Inputs.tagged('z', Bytes.utf8(String.join(SEPARATOR, chunks)));
  }

  @Override
  public List<Bytes> dictionary() {
    return JsonSamples.dictionary();
  }

  @Override
  public boolean check(Bytes input) throws IOException, MalformedException {
    if (Inputs.tag(input) != 'z') {
      return read(List.of(Inputs.body(input)), List.of("a")) != null;
    }
    List<String> texts = List.of(Inputs.body(input).toUtf8().split(SEPARATOR, CHUNKS_MAX));
    List<Bytes> files = new ArrayList<>();
    for (String text : texts) {
      files.add(Inputs.gzip(Bytes.utf8(text)));
    }
    List<String> first = texts.getFirst().lines().toList();
    List<String> expected = first;
    for (int i = 1; i < texts.size() && expected != null; i++) {
      expected = model(texts.get(i), expected);
    }
    assertEquals(expected, read(files, expected == null ? first : expected));
    if (expected == null) {
      return false;
    }
    assertEquals(
        expected,
        BackupChunkReader.apply(BackupChunkReader.changes(first, expected), first),
        "round trip");
    for (String line : expected) {
      ExportedItem item = ExportedItem.parse(Bytes.utf8(line));
      assertTrue(item == null || !item.oldestFirst().isEmpty(), "an item has a value");
    }
    return true;
  }

  /// Returns null if the delta is invalid.
  private static @Nullable List<String> model(String delta, List<String> before) {
    Iterator<String> remaining = before.iterator();
    List<String> after = new ArrayList<>();
    for (String change : delta.lines().toList()) {
      if (change.startsWith("+")) {
        after.add(change.substring(1));
        continue;
      }
      if (!change.matches("[=-][0-9]{1,9}")) {
        return null;
      }
      for (int count = Integer.parseInt(change.substring(1)); count > 0; count--) {
        if (!remaining.hasNext()) {
          return null;
        }
        String line = remaining.next();
        if (change.startsWith("=")) {
          after.add(line);
        }
      }
    }
    return after;
  }

  /// Reads a region whose checksum is that of `content`. Returns null if it is rejected.
  private static @Nullable List<String> read(List<Bytes> files, List<String> content)
      throws IOException {
    MemoryStorage storage = new MemoryStorage();
    List<Manifest.Chunk> chunks = new ArrayList<>();
    for (Bytes file : files) {
      chunks.add(new Manifest.Chunk(BackupStorage.sha256(file.toByteArray()), file.length()));
      storage.write(chunks.getLast().file(), file.toByteArray());
    }
    byte[] joined = BackupChunkReader.join(content);
    try {
      return new BackupChunkReader(storage)
          .lines(
              new Manifest.Region(
                  "", BackupStorage.sha256(joined), content.size(), joined.length, chunks));
    } catch (BackupException _) {
      return null;
    }
  }

  private static final class MemoryStorage implements BackupStorage {
    private final Map<String, byte[]> files = new TreeMap<>();

    @Override
    public String location() {
      return "memory";
    }

    @Override
    public byte[] read(String name) throws IOException {
      byte[] bytes = files.get(name);
      if (bytes == null) {
        throw new NoSuchFileException(name);
      }
      return bytes;
    }

    @Override
    public void write(String name, byte[] bytes) {
      files.put(name, bytes);
    }

    @Override
    public void scan(String directory, String from, String to, Visitor visitor) throws IOException {
      for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
        if (file.getKey().startsWith(directory)) {
          visitor.visit(new Stored(file.getKey(), file.getValue().length, 0));
        }
      }
    }

    @Override
    public void delete(String name) {
      files.remove(name);
    }

    @Override
    public void sync(String directory) {}

    @Override
    public void close() {}
  }
}
