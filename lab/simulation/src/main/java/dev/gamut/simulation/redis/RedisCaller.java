package dev.gamut.simulation.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.cluster.SubmittedRedisJob;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.optimistic.OptimisticRedisJob;
import dev.gamut.redis.optimistic.OptimisticRedisPipeline;
import dev.gamut.redis.optimistic.OptimisticRedisTransaction;
import dev.gamut.redis.optimistic.RedisTableClient;
import dev.gamut.redis.optimistic.WatchedMissingKeys;
import dev.gamut.redis.protocol.Resp;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A connection to the Redis service of a simulated node, without the socket. It ends with the
/// node's process. Its methods are work of several steps.
final class RedisCaller {
  final SimulatedRedisHost host;
  final RedisService service;
  final RandomSource entropy;

  /// Unique in the run.
  final long id;

  final RedisCommandTable commands;
  final RedisRunProgress progress;

  private final RedisTableClient tables;
  private final OptimisticRedisPipeline pipeline;

  /// @param wasReceived false if the client left before it read the reply of a pop
  record Answer(Resp reply, boolean wasReceived) {
    /// Returns whether the command may have been executed although it has no result.
    boolean isUnknown() {
      return reply instanceof Resp.Fault(String text) && text.startsWith("UNKNOWN");
    }

    /// Returns whether the command has failed for a reason other than its arguments and keys.
    boolean isFailure() {
      return stopsPipeline() || errorContains("ran for more than");
    }

    boolean stopsPipeline() {
      return isUnknown() || errorContains("TRYAGAIN");
    }

    boolean errorContains(String part) {
      return reply instanceof Resp.Fault(String text) && text.contains(part);
    }

    List<Resp> parts() {
      return reply instanceof Resp.Aggregate all ? all.parts() : List.of();
    }

    boolean isError() {
      return reply instanceof Resp.Fault;
    }

    /// Returns an integer reply, or a string that is one; 0 for nil.
    long number() {
      return reply instanceof Resp.Int(long value)
          ? value
          : reply instanceof Resp.Nil ? 0 : Long.parseLong(strings().getFirst());
    }

    /// Returns all strings of the reply.
    List<String> strings() {
      return strings(reply).toList();
    }

    private static Stream<String> strings(Resp part) {
      return switch (part) {
        case Resp.Bulk(Bytes bytes) -> Stream.of(bytes.toUtf8());
        case Resp.Aggregate(_, List<Resp> parts) -> parts.stream().flatMap(Answer::strings);
        default -> Stream.of();
      };
    }
  }

  RedisCaller(SimulatedTableClient node, RedisRunProgress progress, long id) {
    this.host = node.host();
    this.service = node.service();
    this.commands = node.commands();
    this.tables = node;
    this.pipeline =
        new OptimisticRedisPipeline(
            node, job -> new OptimisticRedisTransaction(node, List.of(job), () -> {}).begin());
    this.progress = progress;
    this.id = id;
    this.entropy = RandomSource.seeded(host.entropy().nextLong());
  }

  void sleep(long nanos) {
    host.steps()
        .<Boolean>await(
            done -> host.loop().schedule(host.nanos() + nanos, () -> done.accept(true)));
  }

  /// Runs a command whose words are separated by spaces.
  Answer call(String line) {
    return pipeline(List.of(line)).getFirst();
  }

  /// Sends all commands before the first reply.
  List<Answer> pipeline(List<String> lines) {
    List<Answer> answers = submit(RedisRun.TABLE, lines.stream().<Job>map(this::command).toList());
    Invariant.check(
        answers.stream().allMatch(it -> !it.isError() || it.isFailure()),
        "a valid command failed: %s %s",
        lines,
        answers);
    return answers;
  }

  Job.Command command(String line) {
    return command(commands, List.of(line.split(" ", -1)));
  }

  /// @param words with one character per byte
  static Job.Command command(RedisCommandTable commands, List<String> words) {
    return commands
        .scripts()
        .prepare(
            commands.job(
                words.stream()
                    .map(it -> Bytes.wrap(it.getBytes(StandardCharsets.ISO_8859_1)))
                    .toList()));
  }

  /// Returns the states of some keys, or nothing if `WATCH` fails.
  List<Job.Watched> watch(String table, List<String> keys) {
    Answer answer = submit(table, new Job.Watch(keys.stream().map(Bytes::utf8).toList()));
    return answer.isFailure() ? List.of() : Job.Watch.result(((Resp.Bulk) answer.reply()).bytes());
  }

  /// Tracks the missing keys of a `WATCH` as a gateway does, and returns false if that fails.
  boolean track(WatchedMissingKeys missing, String table, List<Job.Watched> states) {
    return await(done -> missing.add(tables, RedisHost.NODE, table, states, done)).isEmpty();
  }

  /// Returns the reply with which a gateway would end an `EXEC` because of missing keys, if any.
  Optional<Resp> check(WatchedMissingKeys missing) {
    return await(done -> missing.check(tables, RedisHost.NODE, done));
  }

  private Optional<Resp> await(Consumer<Consumer<@Nullable Resp>> request) {
    return host.steps()
        .await(
            done ->
                request.accept(
                    reply -> host.loop().post(() -> done.accept(Optional.ofNullable(reply)))));
  }

  /// Returns the watches of another database. Sometimes it adds missing keys, which can exceed a
  /// log entry or belong to a missing table.
  List<ForeignWatch> foreign(String table, List<Job.Watched> keys) {
    List<ForeignWatch> all = new ArrayList<>();
    keys.forEach(it -> all.add(new ForeignWatch(table, it.key(), it.version(), it.streamDigest())));
    String other = entropy.chance(0.3) ? "unused" : table;
    for (int left = entropy.chance(0.3) ? entropy.below(10) : 0; left > 0; left--) {
      all.add(
          entropy.below(all.size() + 1),
          new ForeignWatch(
              other, Bytes.utf8("missing".repeat(40) + left), Version.NONE, Bytes.EMPTY));
    }
    return all;
  }

  /// Returns a write whose size often makes its transaction a staged commit.
  Job.Command padding() {
    return command("set padding:" + id + " " + "x".repeat(entropy.below(3_000)));
  }

  Reply callNative(Call call) {
    return host.steps().await(done -> host.call(RedisHost.NODE, call, done));
  }

  Answer submit(String table, Job job) {
    return submit(table, List.of(job)).getFirst();
  }

  /// Sends jobs as a pipeline.
  List<Answer> submit(String table, List<Job> jobs) {
    return submit(table, jobs, (_, _) -> {});
  }

  /// Sends a pipeline, and reports each reply with its position as soon as it arrives.
  List<Answer> submit(String table, List<Job> jobs, BiConsumer<Integer, Answer> onReply) {
    List<Runnable> releases = new ArrayList<>();
    List<Answer> answers =
        host.steps()
            .awaitAll(
                IntStream.range(0, jobs.size()).boxed().toList(),
                (position, done) -> {
                  Consumer<Answer> report = answer -> onReply.accept(position, answer);
                  send(table, jobs.get(position), releases, report.andThen(done));
                });
    releases.forEach(Runnable::run);
    Invariant.check(
        answers.stream().dropWhile(it -> !it.stopsPipeline()).allMatch(Answer::stopsPipeline),
        "a pipeline stops at a failed command: %s",
        answers);
    Answer failure = answers.stream().filter(Answer::isFailure).findFirst().orElse(null);
    Invariant.check(
        failure == null
            || progress.phase != RedisRunProgress.Phase.CALM
            || failure.errorContains("can no longer be checked"),
        "a command succeeds without faults: %s",
        answers);
    progress.jobs += jobs.size();
    progress.succeeded += answers.stream().filter(it -> !it.isFailure()).count();
    return answers;
  }

  private void send(String table, Job job, List<Runnable> releases, Consumer<Answer> done) {
    SubmittedRedisJob[] ticket = new SubmittedRedisJob[1];
    ticket[0] =
        new SubmittedRedisJob(
            table,
            id,
            RedisHost.NODE,
            job,
            100L * (1 + job.commands().size()),
            new SubmittedRedisJob.Listener() {
              @Override
              public void replied(Resp reply, SubmittedRedisJob.Hold hold) {
                boolean isReceived = hold != SubmittedRedisJob.Hold.DELIVERY || entropy.chance(0.9);
                if (hold == SubmittedRedisJob.Hold.DELIVERY) {
                  // A worker takes a moment to record its job, and loses it if the node fails
                  // before. Few random faults would fall into that moment.
                  if (progress.phase == RedisRunProgress.Phase.FAULTS && entropy.chance(0.1)) {
                    host.crash();
                  }
                  host.loop()
                      .schedule(
                          host.nanos() + entropy.between(1, 100_000_000),
                          () -> {
                            service.release(ticket[0], isReceived);
                            done.accept(new Answer(reply, isReceived));
                          });
                  return;
                }
                if (hold == SubmittedRedisJob.Hold.FAILURE) {
                  releases.add(() -> service.release(ticket[0], true));
                } else if (hold == SubmittedRedisJob.Hold.FLOW) {
                  host.loop()
                      .schedule(
                          host.nanos() + entropy.below(20_000_000),
                          () -> service.release(ticket[0], true));
                }
                done.accept(new Answer(reply, isReceived));
              }

              @Override
              public void blocked() {}

              @Override
              public void rerouted() {
                pipeline.add(
                    OptimisticRedisJob.of(
                            RedisHost.NODE,
                            table,
                            job,
                            reply -> done.accept(new Answer(reply, true)))
                        .completingOn(host.loop()::post));
              }
            });
    service.submit(ticket[0]);
  }
}
