package dev.gamut.simulation.contract;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Row;
import dev.gamut.client.core.SiteScope;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.io.Caller;
import dev.gamut.io.Connection;
import dev.gamut.model.User;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.wire.CatalogChange;
import dev.gamut.world.ClientWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A Java client on a machine next to one node. It runs the calls of tasks on another machine.
final class SimulatedDriver implements Driver {
  static final Bytes USER_DIGEST = User.digest("token");

  /// How the client connects.
  enum Kind {
    /// To all nodes, as the administrator.
    JAVA,
    /// Only to its own node, which coordinates or forwards requests for single keys.
    PINNED,
    /// To all nodes, as [Request#USER].
    USER
  }

  /// The requests that have not returned.
  final List<Object> pending = new ArrayList<>();

  private final Kind kind;
  private final String node;
  private final ClientOptions options;
  private final SimulatedProcess process;
  private final SimulatedTarget target;
  private final Map<Request.Release, Driver> holders = new HashMap<>();
  private final Map<String, MemoryBackup> backups = new HashMap<>();
  private @Nullable Client client;

  private record Client(Driver driver, JavaDriver core, JavaCommands commands) {}

  SimulatedDriver(
      SimulatedTarget target,
      Kind kind,
      SimulatedMachine machine,
      String node,
      ClientOptions options) {
    this.target = target;
    this.kind = kind;
    this.node = node;
    this.options = options;
    process = Objects.requireNonNull(machine.process());
  }

  @Override
  public String name() {
    return Text.label(kind) + "@" + node;
  }

  @Override
  public String node() {
    return node;
  }

  /// Sends later calls through a new client, which has no catalog, connections or ID.
  void replaceClient() {
    client = null;
  }

  @Override
  public ContractResult call(Request request) {
    if (!supports(request) || !target.admits(node, request)) {
      return ContractResult.UNSUPPORTED;
    }
    pending.add(request);
    ContractResult result = target.runOn(process, () -> send(request));
    pending.remove(request);
    // The load is too light for overload to be an excuse.
    return result.mapStatus(
        status -> status == ContractStatus.OVERLOADED ? ContractStatus.UNAVAILABLE : status);
  }

  /// A pinned client sends only writes, because it cannot scan other nodes.
  @Override
  public DocumentResult call(DocumentRequest request) {
    boolean isWrite = request instanceof DocumentRequest.Operation each && each.mayWrite();
    if (kind != Kind.JAVA && !(isWrite && isOneRequest((DocumentRequest.Operation) request))) {
      return DocumentResult.UNSUPPORTED;
    }
    if (isWrite) {
      target.beforeWrite(node);
    }
    pending.add(request);
    DocumentResult result = target.runOn(process, () -> client().driver().call(request));
    pending.remove(request);
    return result;
  }

  private static boolean isOneRequest(DocumentRequest.Operation operation) {
    return operation.form() == DocumentRequest.Form.WRITE
        || operation.form() == DocumentRequest.Form.COMMIT;
  }

  /// Changes the catalog without a record in the history.
  ContractResult change(CatalogChange change) {
    return target.runOn(process, () -> client().commands().change(change));
  }

  private boolean supports(Request request) {
    return kind == Kind.JAVA
        || switch (request) {
          case Request.Read read -> kind == Kind.USER || !read.keys().isEmpty();
          // A range delete scans, for which the client itself contacts the replicas.
          case Request.Write write when write.form() == Request.Form.RANGE -> kind == Kind.USER;
          case Request.Write write -> !isRestore(write);
          case Request.NewClient _ -> true;
          default -> false;
        };
  }

  private static boolean isRestore(Request.Write write) {
    return write.mutations().getFirst().action() == Request.Action.RESTORE;
  }

  private ContractResult send(Request request) {
    List<Row> rows = new ArrayList<>();
    try {
      if (request instanceof Request.Read read
          && read.path() == Request.Path.SNAPSHOT
          && !read.argument().isEmpty()) {
        new JavaReads(client().commands().gamut(), options.deadline())
            .readSnapshot(read.table(), rows);
        String id = node + "-" + backups.size();
        backups.put(id, new MemoryBackup(read.table(), rows));
        return ContractResult.ok(JavaReads.items(rows), id);
      }
      if (request instanceof Request.Command command && command.verb() == Request.Verb.RESTORE) {
        String id = Objects.requireNonNull(command.options().get("backup"));
        return Objects.requireNonNull(backups.get(id))
            .restore(
                client().commands(),
                id,
                swap -> client().commands().change(swap, announceForce(command)));
      }
      if (request instanceof Request.Write write && isRestore(write)) {
        return new JavaLostValues(client().commands().gamut(), options.deadline())
            .restore(
                write.table(),
                write.mutations().getFirst(),
                process.machine().world().wallMillis());
      }
    } catch (GamutException e) {
      return ContractReplyConverter.failure(e).afterRows(rows.size());
    }
    if (request instanceof Request.Command command) {
      announceForce(command);
    }
    Driver sender =
        request instanceof Request.Release release
            ? Objects.requireNonNull(holders.get(release))
            : client().driver();
    ContractResult result =
        target.tokens.send(node, request, token -> respond(sender, request, token));
    if (request instanceof Request.Acquire acquire) {
      holders.put(new Request.Release(acquire.lock(), result.token()), sender);
    }
    return result;
  }

  /// Treats a site token as the gateway of this driver's node does.
  private SiteConfinedWriteIds.Response respond(Driver sender, Request request, String token) {
    if (!(request instanceof Request.Write write) || write.attempt() == null) {
      return new SiteConfinedWriteIds.Response(sender.call(request), "");
    }
    SiteScope scope = target.scopeOf(node);
    if (token.isEmpty()) {
      String offered = scope == null || scope.isEmpty() ? "" : scope.token();
      return new SiteConfinedWriteIds.Response(sender.call(request), offered);
    }
    if (scope == null) {
      return new SiteConfinedWriteIds.Response(ContractResult.UNSUPPORTED, token);
    }
    ContractResult result = client().core().confined(write, scope.forToken(token));
    boolean isRejected = result.message().equals(JavaDriver.TOKEN_REJECTED);
    return new SiteConfinedWriteIds.Response(result, isRejected ? scope.token() : "");
  }

  /// Returns whether a command is forced, and if so, lets a fault start.
  private boolean announceForce(Request.Command command) {
    boolean isForced = command.options().containsKey(Request.FORCE);
    if (isForced) {
      target.beforeForce(node);
    }
    return isForced;
  }

  private Client client() {
    if (client == null) {
      ClientWorld world =
          new ClientWorld(
              process.loops().getFirst(),
              process.clock(),
              process.entropy(),
              new RoundTripDialer(dialer()),
              _ -> {},
              () -> {});
      Gamut gamut = Gamut.simulated(options, world, process.steps());
      JavaDriver core =
          new JavaDriver(name(), node, gamut, options.deadline(), target::nanoTime, this::sleep);
      client =
          new Client(
              new PublicApiDriver(core),
              core,
              new JavaCommands(gamut, options.deadline(), target::nanoTime, this::sleep));
    }
    return client;
  }

  private void sleep(long nanos) {
    SimulatedTarget.sleep(process, nanos);
  }

  private Connection.Dialer dialer() {
    return switch (kind) {
      case JAVA -> process.relayingDialer();
      case USER -> process.relayingDialer(new Caller.User(USER_DIGEST));
      case PINNED ->
          (address, handler) ->
              process.dialer().dial(address.startsWith(node + ":") ? address : "closed:1", handler);
    };
  }
}
