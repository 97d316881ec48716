package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Receipt;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.CausalPast;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A wrapper around a call's session that forwards every method to the session, so that an
/// implementation can intercept only some of them. If the call has no session, the methods do
/// nothing or return empty values.
public interface DelegatingSessionView extends SessionView {
  /// Returns the session of the call, or null if it has none.
  @Nullable SessionView session();

  @Override
  default boolean isSession() {
    SessionView session = session();
    return session != null && session.isSession();
  }

  @Override
  default boolean wantsReceipts() {
    SessionView session = session();
    return session != null && session.wantsReceipts();
  }

  @Override
  default void enter(long instance) {
    SessionView session = session();
    if (session != null) {
      session.enter(instance);
    }
  }

  @Override
  default void sawTable(Table table) {
    SessionView session = session();
    if (session != null) {
      session.sawTable(table);
    }
  }

  @Override
  default SessionTables tables() {
    SessionView session = session();
    return session != null ? session.tables() : SessionTables.NONE;
  }

  @Override
  default void track(PartitionId partition) {
    SessionView session = session();
    if (session != null) {
      session.track(partition);
    }
  }

  @Override
  default void dependOn(long origin) {
    SessionView session = session();
    if (session != null) {
      session.dependOn(origin);
    }
  }

  @Override
  default boolean dependsOn(long origin) {
    SessionView session = session();
    return session != null && session.dependsOn(origin);
  }

  @Override
  default CausalPast causalPast() {
    SessionView session = session();
    return session != null ? session.causalPast() : CausalPast.EMPTY;
  }

  @Override
  default void updateCausalPast(CausalPast removed, CausalPast added) {
    SessionView session = session();
    if (session != null) {
      session.updateCausalPast(removed, added);
    }
  }

  @Override
  default Frontier gaps() {
    SessionView session = session();
    return session != null ? session.gaps() : Frontier.EMPTY;
  }

  @Override
  default void sawGaps(Receipt receipt, Frontier unseen) {
    SessionView session = session();
    if (session != null) {
      session.sawGaps(receipt, unseen);
    }
  }

  @Override
  default Frontier putsOf(TableId table, Bytes encodedKey) {
    SessionView session = session();
    return session != null ? session.putsOf(table, encodedKey) : Frontier.EMPTY;
  }

  @Override
  default void sawPut(TableId table, Bytes encodedKey, WriteName name) {
    SessionView session = session();
    if (session != null) {
      session.sawPut(table, encodedKey, name);
    }
  }

  @Override
  default Bytes needOf(PartitionId partition) {
    SessionView session = session();
    return session != null ? session.needOf(partition) : Bytes.EMPTY;
  }

  @Override
  default PartitionId latest() {
    SessionView session = session();
    return session != null ? session.latest() : PartitionId.CATALOG;
  }

  @Override
  default boolean hasTransacted() {
    SessionView session = session();
    return session != null && session.hasTransacted();
  }

  @Override
  default void saw(Receipt receipt) {
    SessionView session = session();
    if (session != null) {
      session.saw(receipt);
    }
  }

  @Override
  default void sawTransaction(PartitionId home, Dot decided, Map<PartitionId, Long> origins) {
    SessionView session = session();
    if (session != null) {
      session.sawTransaction(home, decided, origins);
    }
  }

  @Override
  default void sent(String address) {
    SessionView session = session();
    if (session != null) {
      session.sent(address);
    }
  }

  @Override
  default void retried(String address, Enum<?> reason, long pauseMillis) {
    SessionView session = session();
    if (session != null) {
      session.retried(address, reason, pauseMillis);
    }
  }
}
