package dev.gamut.server;

import dev.gamut.iosystem.MachineResourceConfig;
import dev.gamut.iosystem.RealNodeIo;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Where a node keeps what it must not forget: its journal and its stores.
public interface NodeStorage {
  /// The world around it, once it is known that what lies there is this node's.
  RealNodeIo open(MachineResourceConfig configuration, FatalHandler fatal) throws IOException;

  /// The store of one loop.
  Store openStore(RealNodeIo world, int loop) throws IOException;

  /// Where the node keeps its own small files; null if it keeps nothing on a disk.
  default @Nullable Path directory() {
    return null;
  }

  JournalConfig journal();

  /// Bytes of journal after which the stores are flushed, so that segments can be recycled.
  long flushBytes();

  /// Bytes of keys and values that are read often, which each loop keeps in memory.
  long recentBytes();
}
