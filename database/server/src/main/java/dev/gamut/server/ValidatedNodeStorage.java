package dev.gamut.server;

import dev.gamut.iosystem.MachineResourceConfig;
import dev.gamut.iosystem.RealNodeIo;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.io.IOException;
import java.nio.file.Path;

/// The storage of a server process, which opens only if the options fit the directory's previous
/// start. The checks run once the directory is locked, and before the node connects to its peers.
record ValidatedNodeStorage(DirectoryStorage storage, NodeOptions options) implements NodeStorage {
  @Override
  public RealNodeIo open(MachineResourceConfig configuration, FatalHandler fatal)
      throws IOException {
    RealNodeIo world = storage.open(configuration, fatal);
    try {
      OriginalNodeCheck.run(storage.config(), world);
      AddressFile.claim(options, storage.config());
      TlsMarker.claim(options, storage.config());
    } catch (IOException | RuntimeException e) {
      world.abort();
      throw e;
    }
    return world;
  }

  @Override
  public Store openStore(RealNodeIo world, int loop) throws IOException {
    return storage.openStore(world, loop);
  }

  @Override
  public Path directory() {
    return storage.directory();
  }

  @Override
  public JournalConfig journal() {
    return storage.journal();
  }

  @Override
  public long flushBytes() {
    return storage.flushBytes();
  }

  @Override
  public long recentBytes() {
    return storage.recentBytes();
  }
}
