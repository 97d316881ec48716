package dev.gamut.simulation.contract;

import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.TestMode;
import dev.gamut.base.Version;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Session;
import dev.gamut.client.Table;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConfinedCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.SiteScope;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.SessionToken;
import dev.gamut.model.Value;
import dev.gamut.wire.Returning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Sends the requests of the contract test through a real or simulated Java client. Thread-safe.
public final class JavaDriver implements Driver {
  static final String TOKEN_REJECTED = "the site token was rejected";

  private static final long CLIENT_ID_MILLIS = 600_000;

  private final String name;
  private final String node;
  final Gamut gamut;
  final Duration deadline;
  private final Map<Request.Release, HeldLock> locks = new HashMap<>();

  private final JavaCommands commands;

  /// Creates a driver for a client in the site of `node`. The caller closes the client.
  public JavaDriver(String name, String node, Gamut gamut, Duration deadline) {
    this(name, node, gamut, deadline, System::nanoTime, LockSupport::parkNanos);
  }

  /// Creates a driver whose migrations wait in virtual time.
  public JavaDriver(
      String name,
      String node,
      Gamut gamut,
      Duration deadline,
      LongSupplier nanoTime,
      LongConsumer sleep) {
    commands = new JavaCommands(gamut, deadline, nanoTime, sleep);
    this.name = name;
    this.node = node;
    this.gamut = gamut;
    this.deadline = deadline;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String node() {
    return node;
  }

  @Override
  public ContractResult call(Request request) {
    try {
      return switch (request) {
        case Request.Read read ->
            inSession(read.session(), marks -> new JavaReads(gamut, deadline).read(read, marks));
        case Request.Write write when write.form() == Request.Form.RANGE -> deleteRange(write);
        case Request.Write write -> inSession(write.session(), marks -> write(write, marks, null));
        case Request.Command command -> commands.run(command);
        case Request.NewClient _ -> newClient();
        case Request.Acquire acquire -> acquire(acquire);
        case Request.Release release -> release(release);
      };
    } catch (GamutException e) {
      return ContractReplyConverter.failure(e);
    }
  }

  @Override
  public DocumentResult call(DocumentRequest request) {
    return new JavaDocuments(gamut, deadline).call(request);
  }

  /// Sends a numbered write as a gateway does if the request has a site token.
  ContractResult confined(Request.Write write, SiteScope scope) {
    return inSession(write.session(), marks -> write(write, marks, scope));
  }

  private static ContractResult inSession(
      @Nullable String token, Function<@Nullable SessionMarks, ContractResult> call) {
    if (token == null) {
      return call.apply(null);
    }
    SessionMarks marks =
        new SessionMarks(token.isEmpty() ? SessionToken.EMPTY : SessionToken.parse(token));
    ContractResult result = call.apply(marks);
    if (TestMode.ENABLED) {
      SessionTokenCheck.run(marks);
    }
    return result.inSession(marks.token().text());
  }

  private ContractResult write(
      Request.Write write, @Nullable SessionMarks session, @Nullable SiteScope scope) {
    List<Request.Mutation> mutations = write.mutations();
    if (mutations.getFirst().action() == Request.Action.RESTORE) {
      return ContractResult.UNSUPPORTED;
    }
    WriteTerms plain = new WriteTerms(true, write.quorum(), deadline.toNanos());
    WriteTerms terms = session == null ? plain : plain.in(session);
    String table = write.table();
    Call call =
        switch (write.form()) {
          case SINGLE -> single(table, mutations.getFirst(), terms);
          case BATCH -> new Call.PutMany(table, entries(mutations), terms);
          case TRANSACTION -> new Call.Transact(parts(write, plain), terms);
          case RANGE -> throw new IllegalArgumentException("a range delete is several calls");
        };
    Request.Attempt attempt = write.attempt();
    if (attempt != null) {
      call = scope == null ? named(call, attempt) : new ConfinedCall(named(call, attempt), scope);
    }
    Reply reply = gamut.call(call);
    if (ConfinedCall.REJECTED.equals(reply)) {
      return ContractResult.of(ContractStatus.UNAVAILABLE, TOKEN_REJECTED);
    }
    if (write.form() == Request.Form.TRANSACTION) {
      return reply instanceof Reply.Written written && written.outcome().written() != null
          ? ContractResult.of(ContractStatus.OK, "")
          : ContractReplyConverter.failure(reply);
    }
    Returning returning = returning(mutations.getFirst());
    if (returning != Returning.NOTHING) {
      return ContractReplyConverter.ofReturning(mutations.getFirst().key(), reply, returning);
    }
    return ContractReplyConverter.ofKeys(
        mutations.stream().map(Request.Mutation::key).toList(), reply);
  }

  private ContractResult deleteRange(Request.Write write) {
    String token = write.session();
    Session session = token == null || token.isEmpty() ? gamut.session() : gamut.session(token);
    Table table = token == null ? gamut.table(write.table()) : session.table(write.table());
    ContractResult result;
    try {
      long deleted = table.within(deadline).deleteRange(KeyRange.prefix(write.rangePrefix()));
      result = ContractResult.of(ContractStatus.OK, deleted + " deleted");
    } catch (GamutException e) {
      result = ContractReplyConverter.failure(e);
    }
    return token == null ? result : result.inSession(session.token());
  }

  static List<Call.Entry> entries(List<Request.Mutation> puts) {
    return puts.stream()
        .map(
            each ->
                new Call.Entry(
                    ContractKeyConverter.parse(each.key()), value(each), condition(each)))
        .toList();
  }

  private static List<Call.Part> parts(Request.Write write, WriteTerms terms) {
    List<Call.Part> parts = new ArrayList<>();
    write.mutations().forEach(each -> parts.add(part(write.table(), each, terms)));
    if (write.witness() instanceof Request.Witness(String table, String key, boolean isFirst)) {
      Request.Mutation increment =
          new Request.Mutation(key, Request.Action.INCREMENT, "1", Request.Guard.NONE, "", 0);
      parts.add(isFirst ? 0 : parts.size(), part(table, increment, terms));
    }
    return parts;
  }

  private static Call.Part part(String table, Request.Mutation mutation, WriteTerms terms) {
    Key key = ContractKeyConverter.parse(mutation.key());
    return mutation.action() == Request.Action.CHECK
        ? new Call.Part(table, key, condition(mutation), null)
        : new Call.Part(table, key, new Condition.Always(), single(table, mutation, terms));
  }

  private static Call.ItemWrite single(String table, Request.Mutation mutation, WriteTerms common) {
    Key key = ContractKeyConverter.parse(mutation.key());
    WriteTerms terms = common.ifFields(fields(mutation)).returning(returning(mutation));
    return switch (mutation.action()) {
      case PUT, RESTORE -> new Call.Put(table, key, value(mutation), condition(mutation), terms);
      case CHANGE -> new Call.Update(table, key, fieldChange(mutation), condition(mutation), terms);
      case CHECK -> throw new IllegalArgumentException("a check needs a transaction");
      case DELETE -> new Call.Delete(table, key, condition(mutation), terms);
      case INCREMENT ->
          new Call.Update(
              table, key, Change.add(Long.parseLong(mutation.value())), condition(mutation), terms);
    };
  }

  private static Returning returning(Request.Mutation mutation) {
    return Returning.valueOf(mutation.returns().name());
  }

  /// Returns the field condition of a write, or null if it has none.
  public static @Nullable Filter fields(Request.Mutation mutation) {
    return mutation.guard() == Request.Guard.FIELDS
        ? Filter.eq("v", number(mutation.token()))
        : null;
  }

  /// Returns the field `v` of a document.
  public static long number(String document) {
    return Long.parseLong(document.replaceAll(".*:|}", ""));
  }

  /// Returns the path by which a change addresses the field `v`.
  public static FieldPath changedField(Request.Mutation mutation) {
    return mutation.guard() == Request.Guard.FIELDS ? FieldPath.of("v") : FieldPath.dotted("v");
  }

  static DocumentChange fieldChange(Request.Mutation mutation) {
    DocumentChange change = Change.set(changedField(mutation), number(mutation.value()));
    return mutation.ttlMillis() == 0
        ? change
        : change.expiringAfter(Duration.ofMillis(mutation.ttlMillis()));
  }

  static Value value(Request.Mutation mutation) {
    return Value.document(mutation.value()).withTtl(mutation.ttlMillis());
  }

  static Condition condition(Request.Mutation mutation) {
    try {
      return switch (mutation.guard()) {
        case NONE, FIELDS -> new Condition.Always();
        case CONTEXT -> new Condition.Seen(Context.parse(mutation.token()));
        case ABSENT -> new Condition.Absent();
        case PRESENT -> new Condition.Present();
        case VERSION -> new Condition.VersionIs(Version.parse(mutation.token()));
        case VALUE -> new Condition.ValueIs(Value.document(mutation.token()));
        case FENCE -> Condition.Fenced.parse(mutation.token(), new Condition.Always());
      };
    } catch (MalformedException e) {
      throw new IllegalArgumentException("invalid token: " + mutation.token(), e);
    }
  }

  private ContractResult newClient() {
    Reply reply = gamut.call(new Call.GrantClient(CLIENT_ID_MILLIS, deadline.toNanos()));
    return reply instanceof Reply.Granted granted
        ? ContractResult.ok(List.of(), granted.client() + ":" + granted.expires().value())
        : ContractReplyConverter.failure(reply);
  }

  static Call.Named named(Call write, Request.Attempt attempt) {
    String[] client = attempt.client().split(":", 2);
    OperationId id =
        new OperationId(
            Long.parseLong(client[0]),
            attempt.sequence(),
            1,
            new HybridTime(Long.parseLong(client[1])));
    long age = attempt.ageMillis();
    return new Call.Named(
        write,
        id,
        age < 0 ? AttemptAge.UNKNOWN : new AttemptAge(age == 0, 0).plus(age * 1_000_000));
  }

  private ContractResult acquire(Request.Acquire request) {
    HeldLock lock =
        gamut
            .semaphore(request.lock(), request.permits())
            .withOwner(name)
            .withLease(Duration.ofMillis(request.leaseMillis()))
            .acquire(Duration.ofMillis(request.waitMillis()));
    String token = Long.toString(lock.fencingToken());
    synchronized (locks) {
      locks.put(new Request.Release(request.lock(), token), lock);
    }
    return ContractResult.ok(List.of(), token);
  }

  private ContractResult release(Request.Release request) {
    HeldLock lock;
    synchronized (locks) {
      lock = locks.remove(request);
    }
    try (lock) {
      return ContractResult.of(
          lock != null && lock.isHeld() ? ContractStatus.OK : ContractStatus.REJECTED, "");
    }
  }
}
