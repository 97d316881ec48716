package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A dictionary that is stored in one document, in the order of insertion.
final class InlineDictionary implements Dictionary {
  private final Map<Bytes, Bytes> fields = new LinkedHashMap<>();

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
    return fields.put(field, value) == null;
  }

  @Override
  public boolean remove(Bytes field) {
    return fields.remove(field) != null;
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

  boolean fits(int countMax, int bytesMax) {
    if (fields.size() > countMax) {
      return false;
    }
    long bytes = 0;
    for (Map.Entry<Bytes, Bytes> each : fields.entrySet()) {
      bytes += each.getKey().length() + each.getValue().length();
    }
    return bytes <= bytesMax;
  }
}
