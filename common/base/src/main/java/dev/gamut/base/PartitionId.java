package dev.gamut.base;

/// The id of a partition, and therefore of its replica group. Id 0 is the catalog. Ids are never
/// reused.
public record PartitionId(long value) implements Comparable<PartitionId> {
  public static final PartitionId CATALOG = new PartitionId(0);

  public PartitionId {
    Invariant.require(value >= 0, "partition id negative: %d", value);
  }

  public static PartitionId read(ByteReader in) throws MalformedException {
    long value = in.varint();
    if (value < 0) {
      throw new MalformedException("partition id out of range: " + Long.toUnsignedString(value));
    }
    return new PartitionId(value);
  }

  @Override
  public int compareTo(PartitionId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return "p" + value;
  }
}
