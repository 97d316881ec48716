package dev.gamut.cli.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Key;
import dev.gamut.model.SessionToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// How a write is carried out, and whether that is shown.
final class WriteCommandOptions {
  @Option(
      names = "--receipt",
      description =
          "Show the consistency level that was delivered and the nodes that served the request.")
  private boolean receipt;

  @Option(
      names = {"--write-quorum", "-W"},
      paramLabel = "W",
      description =
          "Leaderless and multi-leader tables: how many replicas must store the write durably"
              + " before it is acknowledged. Default: the table's write quorum.")
  private @Nullable Integer quorum;

  @Mixin private SessionOptions session = new SessionOptions();

  WriteTerms terms(long timeoutNanos) {
    return session.in(new WriteTerms(receipt, Replies.quorum("-W", quorum), timeoutNanos));
  }

  /// Says how the caller's session goes on.
  void tell(OutputOptions output) {
    session.tell(output);
  }

  /// Asks for a write, and says what became of it.
  ExitCode write(TcpClient client, Call.SingleWrite write, OutputOptions output, String verb)
      throws InterruptedException {
    Reply reply = client.ask(write);
    tell(output);
    return WriteOutput.print(output, write, reply, verb);
  }

  /// What must hold for a write to take effect: at most one condition of the item, and a fence.
  static final class ConditionOptions {
    @Option(names = "--if-absent", description = "Apply only if the item does not exist.")
    private boolean absent;

    @Option(names = "--if-present", description = "Apply only if the item exists.")
    private boolean present;

    @Option(
        names = "--if-version",
        paramLabel = "VERSION",
        description = "Apply only if the item has this version.")
    private @Nullable String version;

    @Option(
        names = "--if-value",
        paramLabel = "VALUE",
        description =
            "Apply only if the item has this value (compare-and-set). @FILE reads the value from"
                + " a file.")
    private @Nullable String value;

    @Option(
        names = "--context",
        paramLabel = "TOKEN",
        preprocessor = TokenArgument.class,
        description =
            "Replace only the values returned by the read that produced this context."
                + " Leaderless and multi-leader tables treat later values as concurrent; elsewhere,"
                + " they make the write fail.")
    private @Nullable String context;

    @Option(
        names = "--fenced-by",
        paramLabel = "LOCK:TOKEN",
        description =
            "The name and fencing token of a lock that you hold, such as backup:17. The write is"
                + " rejected wherever a later holder has written.")
    private @Nullable String holder;

    Condition condition(TypedValues.As as) throws IOException {
      Condition ofItem = conditionOfItem(as);
      try {
        return holder == null ? ofItem : Condition.Fenced.parse(holder, ofItem);
      } catch (IllegalArgumentException wrong) {
        throw CommandException.usage("--fenced-by: " + wrong.getMessage(), "");
      }
    }

    private Condition conditionOfItem(TypedValues.As as) throws IOException {
      List<Condition> asked = new ArrayList<>();
      if (absent) {
        asked.add(new Condition.Absent());
      }
      if (present) {
        asked.add(new Condition.Present());
      }
      if (version != null) {
        asked.add(new Condition.VersionIs(parse(version)));
      }
      if (value != null) {
        asked.add(new Condition.ValueIs(TypedValues.typed(value, as)));
      }
      if (context != null) {
        asked.add(new Condition.Seen(parseContext(context)));
      }
      if (asked.size() > 1) {
        throw CommandException.usage(
            "only one condition is allowed, but " + asked.size() + " were specified",
            "Specify only one of them.");
      }
      return asked.isEmpty() ? new Condition.Always() : asked.getFirst();
    }

    private static Context parseContext(String token) {
      try {
        return Context.parse(token);
      } catch (MalformedException malformed) {
        throw CommandException.usage(
            String.valueOf(malformed.getMessage()), "`gamut get --output json` shows contexts.");
      }
    }

    private static Version parse(String token) {
      try {
        return Version.parse(token);
      } catch (MalformedException malformed) {
        throw CommandException.usage(
            String.valueOf(malformed.getMessage()), "`gamut get --output json` shows versions.");
      }
    }
  }

  /// A table and a key in it.
  static final class KeyOptions {
    @Parameters(index = "0", paramLabel = "TABLE", description = "The table name.")
    private String table = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "The partition key, as text.")
    private String key = "";

    @Option(names = "--sort", paramLabel = "KEY", description = "The sort key. Default: none.")
    private @Nullable String sort;

    String table() {
      return table;
    }

    Key key() {
      return new Key(Bytes.utf8(key), sort == null ? Bytes.EMPTY : Bytes.utf8(sort));
    }
  }

  /// A session that goes on from one command to the next.
  static final class SessionOptions {
    private static final String NEW = "new";

    @Option(
        names = "--session",
        paramLabel = "TOKEN|new",
        preprocessor = TokenArgument.class,
        description =
            "Run in a session, which guarantees read-your-writes and monotonic reads on any"
                + " replica. Prints the token to pass to the next command, or in the"
                + " Gamut-Session HTTP header.")
    private @Nullable String token;

    private @Nullable SessionMarks session;

    ReadTerms in(ReadTerms terms) {
      SessionMarks marks = marks();
      return marks == null ? terms : terms.in(marks);
    }

    WriteTerms in(WriteTerms terms) {
      SessionMarks marks = marks();
      return marks == null ? terms : terms.in(marks);
    }

    private @Nullable SessionMarks marks() {
      if (session == null && token != null) {
        try {
          session =
              new SessionMarks(token.equals(NEW) ? SessionToken.EMPTY : SessionToken.parse(token));
        } catch (IllegalArgumentException e) {
          throw CommandException.usage(
              "--session: " + e.getMessage(),
              "Pass the complete token, or start a session with --session new.");
        }
      }
      return session;
    }

    /// Says how to go on; nothing without a session.
    void tell(OutputOptions output) {
      if (session != null) {
        output.progress("session " + session.token().text());
      }
    }
  }
}
