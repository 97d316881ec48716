package dev.gamut.redis.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Right;
import dev.gamut.model.TableSpec;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.RedisPrivilegeErrors;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommandContext;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.command.WouldBlock;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.Resp;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Handles the jobs of a database whose table the local catalog lacks. It confirms that the table
/// does not exist, answers from an empty keyspace, and creates the table for the first job that
/// writes or watches. A blocked command does not, or an idle worker would recreate a dropped table,
/// and neither does a [BlockingPopRequeue].
final class MissingTable {
  private static final long TIMEOUT_NANOS = 5_000_000_000L;
  private static final long CREATE_NANOS = 15_000_000_000L;

  /// After this time, a table that was reported but has not appeared is looked up again.
  private static final long APPEAR_NANOS = 500_000_000;

  private final RedisService service;
  private final RedisHost host;
  private final RedisCommandTable commands;
  private final String table;
  private final Forwarder forwarder;
  private boolean isBusy;
  private long nextLookNanos;

  MissingTable(RedisService service, String table, Forwarder forwarder) {
    this.service = service;
    this.host = service.host;
    this.commands = service.commands;
    this.table = table;
    this.forwarder = forwarder;
    this.nextLookNanos = host.nanos();
  }

  /// Returns whether jobs wait for the catalog, so that their time limit is suspended.
  boolean isBusy() {
    return isBusy;
  }

  void resolve() {
    if (isBusy || host.nanos() - nextLookNanos < 0) {
      return;
    }
    isBusy = true;
    List<SubmittedRedisJob> waiting = forwarder.unsent();
    host.call(
        RedisHost.NODE,
        new Call.GetTable(table, host.withRoundTrips(TIMEOUT_NANOS, 6)),
        reply -> {
          if (reply instanceof Reply.Failed(Failure failure)
              && failure.reason() == Failure.Reason.NO_SUCH_TABLE) {
            answer(waiting.iterator());
          } else {
            end(APPEAR_NANOS);
          }
        });
  }

  private void end(long pauseNanos) {
    isBusy = false;
    nextLookNanos = host.nanos() + pauseNanos;
    forwarder.proceed();
  }

  /// What a job does on an empty keyspace.
  private sealed interface Trial {
    record Replied(Resp reply) implements Trial {}

    record Blocked(WouldBlock.Wait details) implements Trial {}

    /// It writes or publishes.
    record NeedsTable() implements Trial {}
  }

  private void answer(Iterator<SubmittedRedisJob> waiting) {
    while (waiting.hasNext()) {
      SubmittedRedisJob ticket = waiting.next();
      if (!forwarder.isUnsent(ticket)) {
        continue;
      }
      if (ticket.listener instanceof BlockingPopRequeue) {
        forwarder.answer(ticket, BlockingPopRequeue.TABLE_GONE);
      } else if (ticket.isInDoubt) {
        forwarder.drop(ticket);
      } else if (!host.may(ticket.principal, Right.READ, table)) {
        forwarder.answer(
            ticket, RedisPrivilegeErrors.denial(ticket.principal, Right.READ, table).answer());
      } else {
        run(ticket, () -> answer(waiting));
        return;
      }
    }
    end(0);
  }

  /// Runs a job beside the event loop, as an executor does.
  private void run(SubmittedRedisJob ticket, Runnable next) {
    Job job = ticket.job;
    RandomSource random = RandomSource.seeded(host.entropy().nextLong());
    MemoryReserve.Claim claim = service.memoryReserve().newClaim();
    host.steps()
        .start(
            () -> runOnEmpty(job, random, claim),
            trial -> {
              claim.release();
              // The table may have appeared meanwhile.
              if (!forwarder.isUnsent(ticket) || ticket.isInDoubt) {
                next.run();
                return;
              }
              switch (trial) {
                // Only an executor can track a missing key.
                case Trial.Replied(Resp reply) when job instanceof Job.Watch ->
                    create(ticket, _ -> reply);
                case Trial.Replied(Resp reply) -> {
                  forwarder.answer(ticket, reply);
                  next.run();
                }
                case Trial.Blocked(WouldBlock.Wait details) -> {
                  forwarder.park(ticket, details);
                  next.run();
                }
                case Trial.NeedsTable() -> create(ticket, error -> error);
              }
            });
  }

  private Trial runOnEmpty(Job job, RandomSource random, MemoryReserve.Claim claim) {
    TableSpec spec = specification();
    RedisDatabaseInfo database =
        new RedisDatabaseInfo(
            spec, null, false, RedisDatabaseInfo.Layout.DEFAULT, service.tuning.commandBytes());
    RedisKeyspace keys =
        new RedisKeyspace(database, host.clock(spec), new NoItems(claim), random, host.meter());
    RedisCommandContext execution =
        new RedisCommandContext(keys, commands, RedisCommandContext.Environment.NONE, null);
    try {
      Resp reply = execution.run(job);
      return keys.changeCount() == 0 && execution.published().isEmpty()
          ? new Trial.Replied(reply)
          : new Trial.NeedsTable();
    } catch (WouldBlock blocked) {
      return new Trial.Blocked(blocked.details());
    } catch (AttemptAborted aborted) {
      return new Trial.Replied(aborted.answer());
    } catch (RuntimeException | StackOverflowError e) {
      host.report(table, "a command failed", e);
      return new Trial.Replied(new Resp.Fault("ERR the node failed: " + e));
    }
  }

  private TableSpec specification() {
    return RedisDatabaseInfo.defaultTable(table, host.catalog());
  }

  /// @param onError returns the job's reply if the table cannot be created
  private void create(SubmittedRedisJob ticket, UnaryOperator<Resp> onError) {
    host.call(
        ticket.principal,
        new Call.CreateTable(specification(), host.withRoundTrips(CREATE_NANOS, 10)),
        reply -> {
          Resp error = RedisService.creationError(table, reply);
          if (error != null && forwarder.isUnsent(ticket)) {
            forwarder.answer(ticket, onError.apply(error));
          }
          if (error == null) {
            forwarder.restartTimeouts();
          }
          end(error == null ? APPEAR_NANOS : 0);
        });
  }

  private record NoItems(MemoryReserve.Claim claim) implements RedisItemSource {
    @Override
    public Item.@Nullable Sibling get(Key key) {
      return null;
    }

    @Override
    public void prefetch(List<Key> keys) {}

    @Override
    public Page scanInternal(String prefix, Bytes from, int count) {
      return new Page(List.of(), null);
    }

    @Override
    public Page scanKeys(Bytes from, int count) {
      return new Page(List.of(), null);
    }

    @Override
    public void beginScript() {}

    @Override
    public void reserveMemory() {
      claim.await();
    }
  }
}
