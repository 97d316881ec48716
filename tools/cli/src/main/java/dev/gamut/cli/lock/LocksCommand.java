package dev.gamut.cli.lock;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Replies;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.Limits;
import dev.gamut.model.TimeToLive;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockPage;
import dev.gamut.model.lock.LockView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `gamut lock list`, which is `gamut locks` to the parser.
@Command(
    name = "locks",
    customSynopsis = "gamut lock list [OPTIONS]",
    description = "List the held locks, their holders and their waiters.",
    subcommands = LocksCommand.ReleaseCommand.class,
    footer = {
      "",
      "Examples:",
      "  gamut lock list",
      "  gamut lock list --output json",
      "",
      "Exit codes: 0 success; 4 timed out."
    })
public final class LocksCommand extends DataCommand {
  @Override
  public ExitCode run(TcpClient client) throws InterruptedException {
    List<LockView> locks = LockList.all(client, connection.timeoutNanos());
    long now = System.currentTimeMillis();
    output.say(
        locks.isEmpty()
            ? "no locks are held"
            : locks.stream()
                .map(lock -> LockList.text(lock, now))
                .collect(Collectors.joining("\n")),
        Map.of("locks", locks.stream().map(LockList::map).toList()));
    return ExitCode.DONE;
  }

  @Command(
      name = "release",
      hidden = true,
      description = {
        "Force the release of a lock, so that the next waiter acquires it immediately.",
        "",
        "The holder notices within a third of its lease, and may continue working until then."
      },
      footer = {
        "",
        "Examples:",
        "  gamut lock release nightly",
        "  gamut lock release imports --token 42",
        "",
        "Exit codes: 0 released; 1 the lock is not held; 3 the outcome is unknown; 4 timed out."
      })
  public static final class ReleaseCommand extends DataCommand {
    @Parameters(paramLabel = "NAME", description = "The lock name.")
    private String name = "";

    @Option(
        names = "--token",
        paramLabel = "N",
        description = "Release only the holder with this fencing token. Default: all holders.")
    private @Nullable Long token;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      if (name.equals(BackupSchedule.LOCK)) {
        throw CommandException.refused(
            "lock '" + name + "' belongs to the node that runs the backup schedule",
            "To stop the schedule, run `gamut backup schedule drop`.");
      }
      LockView lock = LockList.find(client, name, connection.timeoutNanos());
      List<LockView.Member> released = new ArrayList<>();
      if (lock != null) {
        for (LockView.Member holder : lock.holders()) {
          if ((token == null || token == holder.token()) && release(client, holder)) {
            released.add(holder);
          }
        }
      }
      if (released.isEmpty()) {
        throw CommandException.refused(
            "no client holds lock '"
                + name
                + "'"
                + (token == null ? "" : " with fencing token " + token),
            "`gamut lock list` lists the current holders.");
      }
      for (LockView.Member holder : released) {
        output.sayDone(
            Text.format(
                "released '%s', held by %s (fencing token %d)",
                name, Text.visible(holder.owner()), holder.token()),
            JsonFields.of(
                "lock", name,
                "releasedFrom", holder.owner(),
                "fencingToken", holder.token()));
      }
      return ExitCode.DONE;
    }

    /// Whether it had not ended by itself just before.
    private boolean release(TcpClient client, LockView.Member holder) throws InterruptedException {
      Reply reply = client.ask(new LockCall.Release(holder.claim(), connection.timeoutNanos()));
      if (reply instanceof Reply.LockIs(LockAnswer answer, _)) {
        return answer.state() == LockAnswer.State.RELEASED;
      }
      throw Replies.unexpected(reply);
    }
  }

  /// Who holds the locks and who waits, from the cluster to the terminal.
  static final class LockList {
    private LockList() {}

    static List<LockView> all(TcpClient client, long timeoutNanos) throws InterruptedException {
      List<LockView> all = new ArrayList<>();
      LockPage page = page(client, "", Limits.LOCK_PAGE_COUNT_MAX, timeoutNanos);
      all.addAll(page.locks());
      while (!page.isWhole()) {
        String next = all.getLast().name() + '\0';
        page = page(client, next, Limits.LOCK_PAGE_COUNT_MAX, timeoutNanos);
        all.addAll(page.locks());
      }
      return all;
    }

    /// Null when nobody holds it.
    static @Nullable LockView find(TcpClient client, String name, long timeoutNanos)
        throws InterruptedException {
      List<LockView> first = page(client, name, 1, timeoutNanos).locks();
      return first.isEmpty() || !first.getFirst().name().equals(name) ? null : first.getFirst();
    }

    private static LockPage page(TcpClient client, String from, int countMax, long timeoutNanos)
        throws InterruptedException {
      Reply reply = client.ask(new LockCall.ListLocks(from, countMax, timeoutNanos));
      if (reply instanceof Reply.Locks(LockPage page)) {
        return page;
      }
      throw Replies.unexpected(reply);
    }

    static String text(LockView lock, long nowMillis) {
      StringBuilder text = new StringBuilder(Text.visible(lock.name()));
      if (lock.permits() > 1) {
        text.append(" (").append(lock.permits()).append(" permits)");
      }
      for (LockView.Member holder : lock.holders()) {
        text.append(
            Text.format(
                "\n  held by %s for %s, %s of its lease left, fencing token %d",
                Text.visible(holder.owner()),
                age(holder, nowMillis),
                TimeToLive.text(holder.leftMillis()),
                holder.token()));
      }
      for (LockView.Member waiter : lock.waiters()) {
        text.append(
            Text.format(
                "\n  %s has been waiting for %s",
                Text.visible(waiter.owner()), age(waiter, nowMillis)));
      }
      int more = lock.waiting() - lock.waiters().size();
      return more <= 0 ? text.toString() : text + "\n  and " + more + " more waiting";
    }

    private static String age(LockView.Member member, long nowMillis) {
      return TimeToLive.text(Math.max(0, nowMillis - member.sinceMillis()));
    }

    static Map<String, Object> map(LockView lock) {
      return JsonFields.of(
          "lock", lock.name(),
          "permits", lock.permits(),
          "holders", lock.holders().stream().map(LockList::map).toList(),
          "waiting", lock.waiting(),
          "waiters", lock.waiters().stream().map(LockList::map).toList());
    }

    private static Map<String, Object> map(LockView.Member member) {
      return JsonFields.of(
          "owner", member.owner(),
          "claim", member.claim().toString(),
          "fencingToken", member.token() > 0 ? member.token() : JsonFields.NONE,
          "since", Instant.ofEpochMilli(member.sinceMillis()).toString(),
          "leaseMillis", member.leaseMillis(),
          "leftMillis", member.leftMillis());
    }
  }
}
