package dev.gamut.redis.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.CommandTable;
import dev.gamut.redis.command.Execution;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.WouldBlock;
import dev.gamut.redis.data.Database;
import dev.gamut.redis.data.ItemSource;
import dev.gamut.redis.data.Keyspace;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.Resp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles the jobs of a database whose table the local catalog lacks. It confirms that the table
/// does not exist, answers from an empty keyspace, and creates the table for the first job that
/// writes. A blocked command does not, or an idle worker would recreate a dropped table.
final class MissingTable implements ItemSource {
  private static final long TIMEOUT_NANOS = 5_000_000_000L;
  private static final long CREATE_NANOS = 15_000_000_000L;

  /// After this time, a table that was reported but has not appeared is looked up again.
  private static final long APPEAR_NANOS = 500_000_000;

  private final RedisHost host;
  private final CommandTable commands;
  private final String table;
  private final Forwarder forwarder;
  private boolean isBusy;
  private long nextLookNanos;

  MissingTable(RedisHost host, CommandTable commands, String table, Forwarder forwarder) {
    this.host = host;
    this.commands = commands;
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
    List<Ticket> waiting = forwarder.unsent();
    host.call(
        RedisHost.NODE,
        new Call.GetTable(table, TIMEOUT_NANOS),
        reply -> {
          if (reply instanceof Reply.Failed(Failure failure)
              && failure.reason() == Failure.Reason.NO_SUCH_TABLE) {
            answer(waiting);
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

  private void answer(List<Ticket> waiting) {
    for (Ticket ticket : waiting) {
      if (!forwarder.isUnsent(ticket)) {
        continue;
      }
      if (ticket.isInDoubt) {
        forwarder.fail(ticket, "the table was dropped");
        continue;
      }
      try {
        Resp reply = runOnEmpty(ticket.job);
        if (reply == null) {
          create(ticket);
          return;
        }
        forwarder.answer(ticket, reply);
      } catch (WouldBlock blocked) {
        forwarder.park(ticket, blocked.details());
      }
    }
    end(0);
  }

  /// Returns null if the job writes or publishes.
  private @Nullable Resp runOnEmpty(Job job) {
    TableSpec spec = specification();
    Keyspace keys =
        new Keyspace(
            new Database(spec, null, false, Database.Layout.DEFAULT, Database.COMMAND_BYTES_MAX),
            host.clock(spec),
            this,
            host.entropy(),
            host.meter());
    Execution execution = new Execution(keys, commands, Execution.Environment.NONE, null);
    try {
      Resp reply = job.run(execution);
      return keys.changeCount() == 0 && execution.published().isEmpty() ? reply : null;
    } catch (WouldBlock blocked) {
      throw blocked;
    } catch (AttemptAborted aborted) {
      return aborted.answer();
    } catch (RuntimeException e) {
      host.report(table, "a command failed", e);
      return new Resp.Fault("ERR the node failed: " + e);
    }
  }

  private TableSpec specification() {
    return RedisService.defaultTable(table, host.catalog());
  }

  private void create(Ticket ticket) {
    host.call(
        ticket.principal,
        new Call.CreateTable(specification(), CREATE_NANOS),
        reply -> {
          Resp error = RedisService.creationError(table, reply);
          if (error != null && forwarder.isUnsent(ticket)) {
            forwarder.answer(ticket, error);
          }
          if (error == null) {
            forwarder.restartTimeouts();
          }
          end(error == null ? APPEAR_NANOS : 0);
        });
  }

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
  public void reserveMemory() {}
}
