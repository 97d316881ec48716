package dev.gamut.redis.command;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.redis.data.CollectionElements;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyState;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// What a connection executes atomically: one command, a `WATCH`, or a `MULTI` block. Immutable.
public sealed interface Job {
  /// Runs the job, and returns its reply. It may run several times, and on any node.
  ///
  /// @throws WouldBlock if it is a command that has to wait
  Resp run(RedisCommandContext execution);

  /// Returns the job's commands.
  List<Command> commands();

  /// Returns the keys that the job names.
  List<Bytes> keys();

  /// Returns the watched keys of other databases, which the caller of [#run] must check.
  default List<ForeignWatch> foreign() {
    return List.of();
  }

  /// Appends the job in the form that [#read] decodes.
  void write(ByteWriter out);

  /// One command.
  record Command(RedisCommand command, List<Bytes> words) implements Job {
    @Override
    public Resp run(RedisCommandContext execution) {
      return execution.run(command, words);
    }

    @Override
    public List<Command> commands() {
      return List.of(this);
    }

    @Override
    public List<Bytes> keys() {
      return command.keys().of(words);
    }

    @Override
    public void write(ByteWriter out) {
      out.u8(1).list(words, out::bytes);
    }
  }

  /// The state of a key when it was watched.
  ///
  /// @param mark see [RedisCommandContext.Environment#mark]
  /// @param streamDigest see [RedisKeyState#streamDigest]; only [Watch#result] sets it
  record Watched(Bytes key, Version version, long mark, Bytes streamDigest) {
    public Watched(Bytes key, Version version, long mark) {
      this(key, version, mark, Bytes.EMPTY);
    }

    private void write(ByteWriter out) {
      version.write(out.bytes(key).i64(mark));
    }

    private static Watched read(ByteReader in) throws MalformedException {
      Bytes key = in.bytes();
      long mark = in.i64();
      return new Watched(key, Version.read(in), mark);
    }

    private WatchState state(RedisCommandContext execution) {
      RedisKeyState slot = execution.keys().slot(key);
      if (slot.isTouched()) {
        return WatchState.CHANGED;
      }
      if (slot.version().equals(version)) {
        return slot.exists() ? WatchState.UNCHANGED : execution.environment().stateSince(key, mark);
      }
      boolean hasOnlyGroupChanges =
          mark != 0
              && !version.equals(Version.NONE)
              && slot.isStream()
              && execution.environment().stateSince(key, mark) == WatchState.UNCHANGED;
      return hasOnlyGroupChanges ? WatchState.UNCHANGED : WatchState.CHANGED;
    }
  }

  /// Reads the versions of keys. A write has no version until it is committed, so this job must not
  /// follow a write of its keys in the same attempt.
  record Watch(List<Bytes> keys) implements Job {
    @Override
    public Resp run(RedisCommandContext execution) {
      execution.keys().prefetch(keys);

      ByteWriter out = new ByteWriter();
      out.list(
          keys,
          key -> {
            RedisKeyState slot = execution.keys().slot(key);
            long mark = slot.exists() && !slot.isStream() ? 0 : execution.environment().mark(key);
            new Watched(key, slot.version(), mark).write(out);
          });
      // Release 0.5.0 neither sends nor reads the digests.
      keys.forEach(key -> out.bytes(execution.keys().slot(key).streamDigest()));
      return Resp.of(out.take());
    }

    /// Decodes the reply of [#run].
    public static List<Watched> result(Bytes reply) {
      try {
        ByteReader in = new ByteReader(reply);
        List<Watched> states = new ArrayList<>();
        for (Watched each : in.list(Version.SIZE, Watched::read)) {
          Bytes digest = in.remaining() == 0 ? Bytes.EMPTY : in.bytes();
          states.add(new Watched(each.key(), each.version(), each.mark(), digest));
        }
        return states;
      } catch (MalformedException e) {
        throw new IllegalStateException("the reply to WATCH is malformed", e);
      }
    }

    @Override
    public List<Command> commands() {
      return List.of();
    }

    @Override
    public void write(ByteWriter out) {
      out.u8(2).list(keys, out::bytes);
    }
  }

  /// The commands between `MULTI` and `EXEC`, which run only if no watched key has changed.
  record Transaction(List<Watched> watched, List<Command> commands, List<ForeignWatch> foreign)
      implements Job {
    public Transaction(List<Watched> watched, List<Command> commands) {
      this(watched, commands, List.of());
    }

    @Override
    public Resp run(RedisCommandContext execution) {
      RedisKeyspace keys = execution.keys();
      keys.prefetch(
          Stream.concat(
                  watched.stream().map(Watched::key),
                  commands.stream()
                      .filter(each -> !each.command().replaces())
                      .flatMap(each -> each.keys().stream()))
              .toList());
      List<WatchState> states = watched.stream().map(each -> each.state(execution)).toList();
      if (states.contains(WatchState.CHANGED)) {
        return Resp.NIL_ARRAY;
      }
      if (states.contains(WatchState.UNKNOWN)) {
        throw AttemptAborted.tryAgain(
            "a watched key can no longer be checked, because the leader or the table has changed"
                + " or too many keys are watched: repeat the transaction from WATCH");
      }
      List<Resp> replies = new ArrayList<>(commands.size());
      RedisItemSource.NotRead missed = null;
      for (Command each : commands) {
        try {
          replies.add(execution.runNested(each.command(), each.words()));
          keys.charge(replies.getLast().weight());
        } catch (RedisItemSource.NotRead e) {
          // The other commands continue, so that all missing items are fetched together.
          missed = e;
        } catch (RuntimeException | CollectionElements.Inconsistent | AttemptAborted e) {
          if (missed == null) {
            throw e;
          }
          // The command that missed an item may have left a collection half changed.
          break;
        }
      }
      if (missed != null) {
        throw missed;
      }
      return Resp.array(replies);
    }

    @Override
    public List<Bytes> keys() {
      return Stream.concat(
              watched.stream().map(Watched::key),
              commands.stream().flatMap(each -> each.keys().stream()))
          .toList();
    }

    @Override
    public void write(ByteWriter out) {
      out.u8(foreign.isEmpty() ? 3 : 4)
          .list(watched, each -> each.write(out))
          .list(commands, each -> out.list(each.words(), out::bytes));
      if (!foreign.isEmpty()) {
        out.list(foreign, each -> each.write(out));
      }
    }
  }

  /// Decodes a job.
  static Job read(ByteReader in, RedisCommandTable table) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> readCommand(in, table);
      case 2 -> new Watch(in.list(1, ByteReader::bytes));
      case 3, 4 ->
          new Transaction(
              in.list(Version.SIZE, Watched::read),
              in.list(1, each -> readCommand(each, table)),
              kind == 3 ? List.of() : in.list(Version.SIZE, ForeignWatch::read));
      default -> throw new MalformedException("unknown job type " + kind);
    };
  }

  /// A command that only a later release has replies with an error.
  private static Command readCommand(ByteReader in, RedisCommandTable table)
      throws MalformedException {
    // Values are copied, because a cached slice would retain its whole message.
    List<Bytes> words = in.list(1, each -> each.bytes().copy());
    if (words.isEmpty()) {
      throw new MalformedException("a command has no name");
    }
    try {
      return table.job(words);
    } catch (RedisError unknown) {
      return new Command(
          new RedisCommand(
              "unknown", -1, false, false, RedisCommand.Keys.NONE, (_, _) -> unknown.answer()),
          words);
    }
  }
}
