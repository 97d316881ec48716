package dev.gamut.importing;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.backup.repository.TemporaryFiles;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.importing.ImportRun.Wanted;
import dev.gamut.importing.records.ImportRecord;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.redis.data.CollectionCopy;
import dev.gamut.redis.data.RedisInternalKeys;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds the large Redis collections that a table lacks, for `import --if-absent`.
///
/// Elements can precede their header in the input, so they wait in a temporary file. Then each
/// missing collection is written as a [CollectionCopy].
public final class RedisCollectionImporter implements ImportRun.Deferral, AutoCloseable {
  private static final String INCOMPLETE =
      "the elements of this large Redis collection are incomplete: import one complete export,"
          + " including its items with the key @redis";

  private final ClusterClient client;
  private final String table;
  private final long timeoutNanos;
  private final SecureRandom random = new SecureRandom();
  private final List<Header> headers = new ArrayList<>();
  private @Nullable Spool spool;
  private long spooled;

  private record Header(ImportRecord entry, Key key, ValueWithExpiry value, CollectionCopy copy) {}

  private record Spool(FileChannel file, DataOutputStream out) {}

  public RedisCollectionImporter(ClusterClient client, String table, long timeoutNanos) {
    this.client = client;
    this.table = table;
    this.timeoutNanos = timeoutNanos;
  }

  @Override
  public boolean defer(ImportRecord entry, Wanted item) throws IOException {
    if (item.values().size() != 1 || RedisInternalKeys.isOfStagedCommit(item.key())) {
      return false;
    }
    if (RedisInternalKeys.isInternal(item.key())) {
      spool(entry);
      return true;
    }
    if (!RedisCollectionGuard.isHeader(item)) {
      return false;
    }
    ValueWithExpiry value = item.values().getFirst();
    CollectionCopy copy = new CollectionCopy(value.value(), random.nextLong());
    headers.add(new Header(entry, item.key(), value, copy));
    return true;
  }

  private void spool(ImportRecord entry) throws IOException {
    if (spool == null) {
      FileChannel file = TemporaryFiles.open();
      var out = new BufferedOutputStream(Channels.newOutputStream(file));
      spool = new Spool(file, new DataOutputStream(out));
    }
    try {
      spool.out().writeLong(entry.line());
      spool.out().writeInt(entry.text().length());
      spool.out().write(entry.text().toByteArray());
    } catch (IOException e) {
      throw TemporaryFiles.failure(e);
    }
    spooled++;
  }

  /// Writes the deferred collections whose keys are absent, and skips the other deferred records.
  public void write(ImportRun run, double share) throws IOException, InterruptedException {
    long rejected = run.rejected();
    Map<String, List<Header>> missing = new LinkedHashMap<>();
    for (Header header : headers) {
      if (isMissing(header)) {
        CollectionCopy copy = header.copy();
        missing.computeIfAbsent(copy.source(), _ -> new ArrayList<>()).add(header);
        Value entry = CollectionCopy.registryValue(header.key());
        run.add(header.entry(), permanent(copy.registryKey(), entry), share);
      } else {
        run.skip();
      }
    }
    run.finish(share);
    writeElements(run, missing, share);
    run.finish(share);
    boolean areWritten = run.rejected() == rejected;
    for (Header header : missing.values().stream().flatMap(List::stream).toList()) {
      if (areWritten && header.copy().isComplete()) {
        ValueWithExpiry value =
            new ValueWithExpiry(header.copy().header(), header.value().deadlineMillis());
        run.add(header.entry(), new Wanted(header.key(), List.of(value)), share);
      } else {
        run.reject(header.entry(), INCOMPLETE);
      }
    }
    run.finish(share);
  }

  private boolean isMissing(Header header) throws InterruptedException {
    if (header.value().isGoneAt(System.currentTimeMillis())) {
      return false;
    }
    Reply reply =
        client.ask(new Call.Get(table, header.key(), ReadTerms.allAcknowledged(timeoutNanos)));
    if (reply instanceof Reply.Read read) {
      return read.item() == null;
    }
    throw new ImportException(reply);
  }

  private void writeElements(ImportRun run, Map<String, List<Header>> missing, double share)
      throws IOException, InterruptedException {
    if (spool == null) {
      return;
    }
    spool.out().flush();
    var file = Channels.newInputStream(spool.file().position(0));
    DataInputStream in = new DataInputStream(new BufferedInputStream(file));
    for (long i = 0; i < spooled; i++) {
      ImportRecord entry = ImportRecord.of(in.readLong(), Bytes.wrap(in.readNBytes(in.readInt())));
      ExportedItem item = requireNonNull(ExportedItem.parse(entry.text()));
      List<Header> owners = missing.getOrDefault(CollectionCopy.sourceOf(item.key()), List.of());
      if (owners.isEmpty()) {
        run.skip();
      }
      for (Header owner : owners) {
        Key key = owner.copy().add(item.key());
        if (key != null) {
          run.add(entry, permanent(key, item.values().getFirst().value()), share);
        }
      }
    }
  }

  private static Wanted permanent(Key key, Value value) {
    return new Wanted(key, List.of(new ValueWithExpiry(value, Long.MAX_VALUE)));
  }

  @Override
  public void close() throws IOException {
    if (spool != null) {
      spool.file().close();
    }
  }
}
