package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A dictionary that is stored in one document, in the order of insertion.
final class InlineDictionary implements RedisDictionary {
  private final Map<Bytes, Bytes> fields = new LinkedHashMap<>();
  private long bytes;

  @Override
  public long size() {
    return fields.size();
  }

  @Override
  public @Nullable Bytes get(Bytes field) {
    return fields.get(field);
  }

  @Override
  public boolean put(Bytes field, Bytes value) {
    Bytes before = fields.put(field, value);
    bytes += value.length() + (before == null ? field.length() : -before.length());
    return before == null;
  }

  @Override
  public boolean remove(Bytes field) {
    Bytes before = fields.remove(field);
    bytes -= before == null ? 0 : field.length() + before.length();
    return before != null;
  }

  @Override
  public void prefetch(List<Bytes> wanted) {}

  @Override
  public List<Map.Entry<Bytes, Bytes>> entries() {
    return fields.entrySet().stream().map(Map.Entry::copyOf).toList();
  }

  @Override
  public Page scan(long cursor, int count) {
    return new Page(entries(), 0);
  }

  @Override
  public List<Map.Entry<Bytes, Bytes>> sample(long count, RandomSource random) {
    return entries();
  }

  /// Returns the bytes of all fields and values.
  long bytes() {
    return bytes;
  }
}
