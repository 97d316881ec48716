package dev.gamut.simulation.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.cluster.Ticket;
import dev.gamut.redis.command.CommandTable;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A connection to the Redis service of a simulated node, without the socket. It ends with the
/// node's process. Its methods are work of several steps.
final class RedisCaller {
  final SimulatedRedisHost host;
  final RedisService service;
  final RandomSource entropy;

  /// Unique in the run.
  final long id;

  private final CommandTable commands;

  /// @param wasReceived false if the client left before it read the reply of a pop
  record Answer(Resp reply, boolean wasReceived) {
    /// Returns whether the command may have been executed although it has no result.
    boolean isUnknown() {
      return reply instanceof Resp.Fault(String text) && text.startsWith("UNKNOWN");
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

  RedisCaller(SimulatedRedisHost host, RedisService service, CommandTable commands, long id) {
    this.host = host;
    this.service = service;
    this.commands = commands;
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
    List<Runnable> releases = new ArrayList<>();
    List<Answer> answers =
        host.steps().awaitAll(lines, (line, done) -> submit(line, releases, done));
    releases.forEach(Runnable::run);
    for (Answer each : answers) {
      Invariant.check(
          !(each.reply() instanceof Resp.Fault(String text))
              || text.matches("(TRYAGAIN|UNKNOWN|NOSCRIPT).*|.*disk is full.*"),
          "a valid command failed: %s %s",
          lines,
          each);
    }
    return answers;
  }

  private void submit(String line, List<Runnable> releases, Consumer<Answer> done) {
    Job job = commands.job(Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList());
    Ticket[] ticket = new Ticket[1];
    ticket[0] =
        new Ticket(
            RedisRun.TABLE,
            id,
            RedisHost.NODE,
            job,
            line.length(),
            new Ticket.Listener() {
              @Override
              public void replied(Resp reply, Ticket.Hold hold) {
                boolean isReceived = hold != Ticket.Hold.DELIVERY || entropy.chance(0.9);
                if (hold == Ticket.Hold.FAILURE) {
                  releases.add(() -> service.release(ticket[0], true));
                } else if (hold == Ticket.Hold.DELIVERY) {
                  // A worker takes a moment to record its job, and loses it if the node fails
                  // before.
                  host.loop()
                      .schedule(
                          host.nanos() + entropy.between(1, 100_000_000),
                          () -> {
                            service.release(ticket[0], isReceived);
                            done.accept(new Answer(reply, isReceived));
                          });
                  return;
                } else if (hold == Ticket.Hold.FLOW) {
                  service.release(ticket[0], true);
                }
                done.accept(new Answer(reply, isReceived));
              }

              @Override
              public void blocked() {}

              @Override
              public void rerouted() {
                throw Invariant.unreachable("the table has one partition");
              }
            });
    service.submit(ticket[0]);
  }
}
