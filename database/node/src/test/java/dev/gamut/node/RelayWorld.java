package dev.gamut.node;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.Connection;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.forwarding.ForwardedCall;
import dev.gamut.node.forwarding.RequestForwarder;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.rpc.RequestChannels;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The relay of node 4 of five, of whom the first three keep a partition; the others do as a test
/// says.
public final class RelayWorld {
  public static final PartitionId PARTITION = new PartitionId(10);
  public static final long ROOMY = 1 << 20;
  public static final Bytes PLACE = Bytes.utf8("place");
  private static final long SECOND = 1_000_000_000L;

  public final StepLoop loop = new StepLoop();
  public final RequestCounters counts = new RequestCounters();
  public final RequestForwarder forwarder;
  public boolean isPermitted = true;
  private final Catalog catalog;
  private final Map<String, Far> nodes = new TreeMap<>();

  public RelayWorld(long bytesMax) {
    List<Member> members =
        IntStream.rangeClosed(1, 5).mapToObj(i -> new Member(new NodeId(i), "n" + i, "")).toList();
    List<NodeId> replicas = members.subList(0, 3).stream().map(Member::id).toList();
    members.forEach(member -> nodes.put(member.address(), new Far()));
    TableId table = new TableId(10);
    TableSpec spec =
        new TableSpec("carts", StrategyKind.CONSENSUS, PartitionBy.HASH, 1, 3, List.of());
    PartitionDescriptor partition =
        new PartitionDescriptor(PARTITION, table, 1, 9, Bytes.EMPTY, null, replicas);
    Catalog first = Catalog.first(new UUID(1, 2), members);
    catalog = first.with(2, new Table(table, spec, List.of(partition)), first.counters());
    forwarder =
        new RequestForwarder(
            new RequestForwarder.Dependencies(
                new NodeId(4),
                new RequestChannels.Dependencies(loop, loop, this::dial, RandomSource.seeded(1)),
                () -> catalog,
                _ -> {}),
            bytesMax,
            counts);
    forwarder.authorizeWith(_ -> isPermitted);
  }

  private static Requests request() {
    return Requests.to(PARTITION).within(5 * SECOND);
  }

  /// A write for the partition.
  public static Request put() {
    return request().named(Requests.name(7, 9, 9)).asks(Requests.put(PLACE, "v"));
  }

  /// A read there.
  public static Request get() {
    return request().asks(new Operation.Get(PLACE));
  }

  /// What a replica answers that does not lead.
  public static Result leads(int node) {
    return new Result.Refused(Result.Reason.NOT_LEADER, "", 0, new NodeId(node));
  }

  /// Why a request was refused.
  public static Result.Reason refusal(Asked asked) {
    return ((Result.Refused) asked.answer()).reason();
  }

  /// Returns the response of a node that has a version of the catalog. This node has version 2.
  public Result catalogAt(long version) {
    Catalog first = Catalog.first(new UUID(1, 2), catalog.members());
    Table table = requireNonNull(catalog.table("carts"));
    return Result.CatalogResult.of(
        version < 2 ? first : first.with(version, table, first.counters()), 2);
  }

  public Far node(int number) {
    return requireNonNull(nodes.get("n" + number));
  }

  private void dial(String address, Connection.Handler handler) {
    Far far = requireNonNull(nodes.get(address));
    far.dialCount++;
    far.handler = handler;
    far.isClosed = false;
    if (!far.isSlow) {
      loop.post(far::open);
    }
  }

  /// A request at a node that has no replica.
  public Asked ask(Request request) {
    Asked asked = new Asked(request, loop.monotonicNanos());
    forwarder.submit(new ForwardedCall(asked, forwarder), null);
    return asked;
  }

  /// A request at a node whose own replica says this.
  public Asked ask(Request request, Result here) {
    Asked asked = new Asked(request, loop.monotonicNanos());
    new ForwardedCall(asked, forwarder).answer(here, null);
    return asked;
  }

  /// What a client has asked, and was told.
  public static final class Asked implements NodeCall {
    private final Request request;
    private final long deadlineNanos;
    private final List<Result> answers = new ArrayList<>();
    private boolean isAnsweredElsewhere;

    private Asked(Request request, long nowNanos) {
      this.request = request;
      this.deadlineNanos = nowNanos + request.envelope().remainingNanos();
    }

    @Override
    public Request request() {
      return request;
    }

    @Override
    public long deadlineNanos() {
      return deadlineNanos;
    }

    @Override
    public void answer(Result result, @Nullable Receipt receipt) {
      answers.add(result);
    }

    @Override
    public void answeredElsewhere() {
      isAnsweredElsewhere = true;
    }

    public boolean isAnsweredElsewhere() {
      return isAnsweredElsewhere;
    }

    public int count() {
      return answers.size();
    }

    public Result answer() {
      if (answers.size() != 1) {
        throw new AssertionError("one answer expected: " + answers);
      }
      return answers.getFirst();
    }
  }

  /// A node at the other end.
  public final class Far implements Connection {
    public boolean isAccepting = true;

    /// Whether it accepts only when the test says so.
    public boolean isSlow;

    public boolean isClosed;
    public int dialCount;
    public final List<Request> unanswered = new ArrayList<>();
    private Connection.@Nullable Handler handler;

    public void open() {
      if (isAccepting) {
        requireNonNull(handler).opened(this);
        loop.settle();
      } else {
        end();
      }
    }

    /// The connection ends, and what was under way on it is gone.
    public void end() {
      unanswered.clear();
      requireNonNull(handler).closed(this, "reset by peer");
    }

    public Request only() {
      if (unanswered.size() != 1) {
        throw new AssertionError("one request expected: " + unanswered);
      }
      return unanswered.getFirst();
    }

    public Result answer(Result result, Asked asked) {
      answer(result);
      return asked.answer();
    }

    /// Answers the oldest.
    public void answer(Result result) {
      answer(unanswered.getFirst(), result);
    }

    public void answer(Request request, Result result) {
      unanswered.remove(request);
      MessageBatch batch = new MessageBatch();
      new Response(request.envelope().requestId(), result, null).write(batch.begin());
      batch.end();
      requireNonNull(handler).receive(this, batch.take());
      loop.settle();
    }

    @Override
    public void send(Bytes frame) {
      ByteReader in = new ByteReader(frame);
      try {
        while (in.remaining() > 0) {
          unanswered.add(Request.read(new ByteReader(MessageBatch.next(in))));
        }
      } catch (MalformedException e) {
        throw new AssertionError("what is no request was passed on", e);
      }
    }

    @Override
    public long queuedBytes() {
      return 0;
    }

    @Override
    public void close() {
      isClosed = true;
    }

    @Override
    public String remote() {
      return "far";
    }
  }
}
