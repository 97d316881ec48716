package dev.gamut.iosystem;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.Connection;
import dev.gamut.io.Disk;
import dev.gamut.io.Network;
import dev.gamut.iosystem.disk.FileDisk;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.loop.ThreadWorker;
import dev.gamut.iosystem.loop.TrafficCounters;
import dev.gamut.iosystem.network.ClientIdentity;
import dev.gamut.iosystem.network.ClientListener;
import dev.gamut.iosystem.network.InternalDialer;
import dev.gamut.iosystem.network.NettyDialer;
import dev.gamut.iosystem.network.NodeListener;
import dev.gamut.iosystem.network.PeerLimits;
import dev.gamut.iosystem.network.PeerNetwork;
import dev.gamut.iosystem.network.PeerNetwork.PeerContext;
import dev.gamut.iosystem.network.PeerNetwork.PeerEvents;
import dev.gamut.iosystem.network.SocketOpener;
import dev.gamut.wire.frame.NodeIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All interfaces of one node, over the machine it runs on. In the order of a start: [#open] gives
/// loops, workers and the disk, so that the node can read who it is; [#network] then lets it speak
/// to peers, once [#listen] has told who hears them.
public final class RealNodeIo implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RealNodeIo.class);
  private static final long STOP_SECONDS_MAX = 5;

  private final MachineResourceConfig configuration;
  private final RealClock clock;
  private final SecureRandom random = new SecureRandom();
  private final Disk disk;

  /// Lets another process have the disk.
  private final Closeable diskHold;

  private final List<NettyLoop> loops;
  private final ThreadWorker journalWorker;
  private final List<ThreadWorker> storeWorkers;
  private final List<ThreadWorker> scanners;
  private final List<ThreadWorker> readers;
  private final ThreadWorker journalReader;

  private @Nullable NodeIdentity identity;
  private volatile @Nullable PeerNetwork network;
  private @Nullable ClientListener clients;
  private volatile @Nullable NodeListener listener;
  private volatile Network.@Nullable Receiver receiver;
  private boolean closed;

  private RealNodeIo(
      MachineResourceConfig configuration,
      Disk disk,
      Closeable diskHold,
      FatalHandler fatalHandler) {
    this.configuration = configuration;
    this.disk = disk;
    this.diskHold = diskHold;
    clock = new RealClock(configuration.wallErrorMillis());
    List<NettyLoop> newLoops = new ArrayList<>();
    for (int i = 0; i < configuration.loops(); i++) {
      newLoops.add(new NettyLoop("loop-" + i, configuration.transport(), clock, fatalHandler));
    }
    loops = List.copyOf(newLoops);
    int queueMax = configuration.workerQueueMax();
    journalWorker = new ThreadWorker("journal", queueMax, fatalHandler);
    journalReader = new ThreadWorker("journal-reader", queueMax, fatalHandler);
    storeWorkers = start(loops.size(), i -> i == 0 ? "store" : "store-" + i, fatalHandler);
    scanners = start(loops.size(), i -> "scanner-" + i, fatalHandler);
    readers = start(loops.size() * configuration.readers(), i -> "reader-" + i, fatalHandler);
  }

  private List<ThreadWorker> start(int count, IntFunction<String> name, FatalHandler fatalHandler) {
    return IntStream.range(0, count)
        .mapToObj(
            i -> new ThreadWorker(name.apply(i), configuration.workerQueueMax(), fatalHandler))
        .toList();
  }

  public static RealNodeIo open(MachineResourceConfig configuration, FatalHandler fatalHandler)
      throws IOException {
    FileDisk disk = FileDisk.open(configuration.directory());
    return new RealNodeIo(configuration, disk, disk::close, fatalHandler);
  }

  /// With another disk than the configured directory, which is not touched. The disk must stand
  /// calls from several workers at once.
  public static RealNodeIo over(
      Disk disk, MachineResourceConfig configuration, FatalHandler fatalHandler) {
    return new RealNodeIo(configuration, disk, () -> {}, fatalHandler);
  }

  public RealClock clock() {
    return clock;
  }

  public Disk disk() {
    return disk;
  }

  /// The first of them owns the network.
  public List<NettyLoop> loops() {
    return loops;
  }

  public ThreadWorker journalWorker() {
    return journalWorker;
  }

  /// The threads that write large batches to the stores, one for each loop.
  public List<ThreadWorker> storeWorkers() {
    return storeWorkers;
  }

  /// The thread that reads old entries from the journal.
  public ThreadWorker journalReader() {
    return journalReader;
  }

  /// The thread that reads pages for the scans and views of a loop's store.
  public ThreadWorker scanner(int loop) {
    return scanners.get(loop);
  }

  /// The threads that run the point reads of a loop's store.
  public List<ThreadWorker> readers(int loop) {
    return readers.subList(loop * configuration.readers(), (loop + 1) * configuration.readers());
  }

  /// All worker threads, in the order in which they are stopped.
  public List<ThreadWorker> workers() {
    return Stream.of(readers, scanners, storeWorkers, List.of(journalReader, journalWorker))
        .flatMap(List::stream)
        .toList();
  }

  /// A source of randomness for one loop, seeded by the operating system.
  public RandomSource newEntropy() {
    return RandomSource.seeded(random.nextLong());
  }

  /// For the identity of a process; never 0.
  public long newIncarnation() {
    long drawn = random.nextLong();
    return drawn == 0 ? 1 : drawn;
  }

  /// The network of the node that this process turned out to be; once. What peers send before
  /// [#listen] is dropped.
  public PeerNetwork network(NodeIdentity identity, PeerEvents events) {
    NettyLoop first = loops.getFirst();
    this.identity = identity;
    PeerLimits limits = configuration.peers();
    PeerNetwork created =
        new PeerNetwork(
            new PeerContext(
                first,
                identity,
                limits,
                configuration.handshake(),
                newEntropy(),
                new SocketOpener(
                    first,
                    limits.unacknowledgedMillisMax(),
                    configuration.links(),
                    configuration.tls()),
                new Hearing(),
                events));
    network = created;
    return created;
  }

  /// The interface to other nodes as clients have it, on the first loop.
  public NettyDialer dialer(UUID cluster, String software) {
    return new NettyDialer(
        loops.getFirst(),
        ClientIdentity.of(cluster, software),
        configuration.links(),
        configuration.tls());
  }

  /// Returns the dialer of a client inside this node; see [InternalDialer]. Requires [#network].
  ///
  /// @param ownAddress the node's advertised address
  public Connection.Dialer internalDialer(
      NettyDialer sockets, String ownAddress, LongSupplier roundTripNanos) {
    PeerNetwork peers = network;
    if (peers == null) {
      throw new IllegalStateException("the node has no network yet");
    }
    return new InternalDialer(sockets, ownAddress, () -> listener, peers, roundTripNanos);
  }

  /// Whoever listens by now.
  private final class Hearing implements Network.Receiver {
    @Override
    public void receive(NodeId from, Bytes frame) {
      Network.Receiver current = receiver;
      if (current != null) {
        current.receive(from, frame);
      }
    }

    @Override
    public void ended(NodeId peer) {
      Network.Receiver current = receiver;
      if (current != null) {
        current.ended(peer);
      }
    }
  }

  /// Opens the interface for peers and clients; returns where. Not from a loop.
  ///
  /// @param handlers gives, for the index of a loop, who owns the clients' connections there
  public InetSocketAddress listen(
      Network.Receiver receiver, IntFunction<Connection.Handler> handlers) throws IOException {
    return listen(receiver, handlers, () -> 0);
  }

  /// Listens, and reports the round trip to this node's most distant peer in each handshake.
  public InetSocketAddress listen(
      Network.Receiver receiver,
      IntFunction<Connection.Handler> handlers,
      LongSupplier roundTripNanos)
      throws IOException {
    PeerNetwork peers = network;
    NodeIdentity self = identity;
    if (peers == null || self == null) {
      throw new IllegalStateException("no network yet: the node must say who it is first");
    }
    this.receiver = receiver;
    ClientListener newClients = new ClientListener(loops, self, configuration.clients(), handlers);
    NodeListener newListener =
        new NodeListener(
            loops.getFirst(),
            self,
            configuration.handshake(),
            peers,
            newClients,
            roundTripNanos,
            configuration.tls());
    clients = newClients;
    listener = newListener;
    return newListener.bind(configuration.listen(), configuration.peers());
  }

  /// Answers with the traffic over the clients' sockets of one loop; from any thread, told on that
  /// loop.
  public void clientTraffic(int loop, Consumer<TrafficCounters> answer) {
    NettyLoop asked = loops.get(loop);
    asked.post(() -> answer.accept(asked.traffic().copy()));
  }

  /// See [ClientListener#drain]; from any thread.
  public void drainClients() {
    ClientListener current = clients;
    if (current != null) {
      loops.getFirst().post(current::drain);
    }
  }

  /// How many clients are connected; from any thread.
  public int clientConnections() {
    ClientListener current = clients;
    return current == null ? 0 : current.connections();
  }

  /// Takes the world down from the outside in, so that nothing arrives where nobody listens any
  /// more: no new connections, goodbye to those there are, the workers finish what they were given,
  /// then the loops end, then the directory is free. Bounded in time at every step. Not from a
  /// loop.
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    if (listener != null) {
      listener.close();
    }
    stopNetwork();
    workers().forEach(ThreadWorker::close);
    loops.forEach(NettyLoop::close);
    try {
      diskHold.close();
    } catch (IOException e) {
      LOG.warn(LogLine.of("unlock-failed", "directory", configuration.directory()), e);
    }
  }

  /// Closes the world after a failed start, including the files that their owners left open.
  public void abort() {
    close();
    if (disk instanceof FileDisk directory) {
      try {
        directory.closeFiles();
      } catch (IOException e) {
        LOG.debug("cannot close a file after a failed start", e);
      }
    }
  }

  private void stopNetwork() {
    loops
        .getFirst()
        .post(
            () -> {
              if (clients != null) {
                clients.stop("the node is stopping");
              }
              if (network != null) {
                network.close("the node is stopping");
              }
            });
    // The first loop asks the others to say goodbye, and then they do.
    boolean asked = awaitTurns();
    boolean said = asked && awaitTurns();
    if (!said) {
      LOG.warn(LogLine.of("network-stop-slow", "seconds", STOP_SECONDS_MAX));
    }
  }

  /// Waits until every loop has done what was posted so far.
  private boolean awaitTurns() {
    CountDownLatch turned = new CountDownLatch(loops.size());
    loops.forEach(loop -> loop.post(() -> loop.atTurnEnd(turned::countDown)));
    try {
      return turned.await(STOP_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
