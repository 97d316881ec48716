package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;

/// The identifier of one write of one client. Every retry carries the same id, so the write is
/// applied at most once.
///
/// @param client the client id, which the catalog grants and never reuses, or a random id that a
///   node or the client has drawn; 0 for reads, which need no id
/// @param sequence the number of the write, starting at 1 and increasing by one per write
/// @param lowestUnfinished the lowest sequence number whose outcome the client may still request
/// @param expires when the client id expires by the catalog's clock, and its lifetime (see
///   [#expiry]). Once a partition has seen a client whose id was granted after that time, it
///   forgets this client and reports *unknown* instead of applying the write
public record OperationId(long client, long sequence, long lowestUnfinished, HybridTime expires) {
  public static final OperationId NONE = new OperationId(0, 0, 0, HybridTime.ZERO);

  /// So that a day fits into the bits of a hybrid time's counter.
  private static final long LIFETIME_UNIT_MILLIS = 2_000;

  private static final int CLIENT_RECORDS_MAX = 32_768;

  /// Returns the expiry of a client id: the expiration time in milliseconds, with the lifetime
  /// encoded in place of the logical counter.
  public static HybridTime expiry(long grantedMillis, long lifetimeMillis) {
    long units = Math.ceilDiv(lifetimeMillis, LIFETIME_UNIT_MILLIS);
    Invariant.require(units > 0 && units < 1 << 16, "a lifetime of %d ms", lifetimeMillis);
    return new HybridTime(HybridTime.ofMillis(grantedMillis + lifetimeMillis).value() | units);
  }

  /// Returns when an id with the given expiry was granted, by the catalog's clock, or a slightly
  /// earlier time. Returns 0 if the expiry has no lifetime, as in the first releases.
  public static long grantedMillis(HybridTime expires) {
    int units = expires.counter();
    return units == 0 ? 0 : Math.max(0, expires.millis() - units * LIFETIME_UNIT_MILLIS);
  }

  /// Returns [#grantedMillis] if the catalog granted the id, and 0 if a node did by its own clock.
  public static long catalogMillis(long client, HybridTime expires) {
    boolean isOfNode = client >= WriteName.NODE_CLIENT_MIN && client < WriteName.OWN_CLIENT_MIN;
    return isOfNode ? 0 : grantedMillis(expires);
  }

  /// Returns the time by which a partition expires other ids when it sees this one. It trusts a
  /// node's clock only at its limit of client records, which would otherwise grow for as long as a
  /// site is isolated.
  public static long trustedMillis(OperationId id, int clientRecords) {
    return clientRecords > CLIENT_RECORDS_MAX
        ? grantedMillis(id.expires)
        : catalogMillis(id.client, id.expires);
  }

  public void write(ByteWriter out) {
    out.varint(client);
    if (client != 0) {
      out.varint(sequence).varint(sequence - lowestUnfinished).i64(expires.value());
    }
  }

  public static OperationId read(ByteReader in) throws MalformedException {
    long client = in.varint();
    if (client == 0) {
      return NONE;
    }
    long sequence = in.varint();
    long behind = in.varint();
    if (sequence <= 0 || behind < 0 || behind >= sequence) {
      throw new MalformedException("operation " + sequence + " with " + behind + " before it");
    }
    return new OperationId(client, sequence, sequence - behind, new HybridTime(in.i64()));
  }
}
