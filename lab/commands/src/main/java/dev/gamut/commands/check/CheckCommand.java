package dev.gamut.commands.check;

import static dev.gamut.cli.CommandException.requireKnown;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.checker.CheckReport;
import dev.gamut.checker.CheckRequest;
import dev.gamut.checker.Checks;
import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormat;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.history.UnrecordedValue;
import dev.gamut.checker.linearizability.Limits;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.checker.linearizability.problem.CheckOptions;
import dev.gamut.checker.linearizability.problem.KeyCheckResult;
import dev.gamut.checker.linearizability.problem.KeyCheckResult.Verdict;
import dev.gamut.checker.session.SessionLevel;
import dev.gamut.checker.timeline.ViolationExplanation;
import dev.gamut.checker.transaction.Isolation;
import dev.gamut.checker.transaction.TransactionModel;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.OutputWriter;
import dev.gamut.model.TimeToLive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `gamut check`.
@Command(
    name = "check",
    description = {
      "Check a recorded history for linearizability or a weaker consistency level.",
      "",
      "Reads a Jepsen history.edn, Jepsen log lines, or JSON Lines with Jepsen's field"
          + " names (process, type, f, value, and optionally key and time). The file can be"
          + " compressed with gzip. An operation that completed as info may take effect at any"
          + " later time, or never.",
      "",
      "If the check fails, the command explains the violation and shows it on a timeline."
          + " lab/checker/README.md in the source repository defines the models, levels and"
          + " anomalies."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab check --model cas-register history.edn",
      "  gamut lab check --model cas-register --initial 0 --failed-cas mismatch history.edn",
      "  gamut lab check --model kv --nil absent --html why.html history.jsonl",
      "  gamut lab check --model register --level monotonic-reads history.edn",
      "  gamut lab check --model list-append --level snapshot-isolation --html why.html"
          + " history.edn",
      "  gamut lab check --model mutex --permits 3 semaphore.jsonl",
      "  gamut lab check --model queue --limit 60 --output json history.edn",
      "",
      "Exit codes: 0 the history satisfies the level; 1 it does not; 2 the file is not a"
          + " valid history for the model; 3 undecided within the time limit."
    })
public final class CheckCommand implements Callable<Integer> {
  private static final String LINEARIZABLE = "linearizable";
  private static final String BOUNDED = "bounded=";
  private static final double LIMIT_SECONDS_MAX = 86_400;

  @Mixin private OutputOptions output = new OutputOptions();

  @Option(
      names = "--model",
      required = true,
      paramLabel = "MODEL",
      description =
          "The data model: register, cas-register, multi-register, mutex, kv, item, set or"
              + " queue; for transactions, list-append or rw-register. A mutex whose acquires"
              + " return fencing tokens is checked as a lock with a lease.")
  private String model = "";

  @Option(
      names = "--level",
      paramLabel = "LEVEL",
      description = {
        "The level to check: linearizable, sequential, causal, session (the four session"
            + " guarantees), read-your-writes, monotonic-reads, monotonic-writes,"
            + " writes-follow-reads, or bounded=2s (a read may miss only writes acknowledged"
            + " within that time before it started). Each process is a session. Default:"
            + " linearizable.",
        "For list-append and rw-register: read-uncommitted, read-committed,"
            + " snapshot-isolation, repeatable-read, serializable, strong-session-serializable or"
            + " strict-serializable. Default: strict-serializable."
      })
  private @Nullable String level;

  @Parameters(paramLabel = "HISTORY", description = "The history file.")
  private Path file = Path.of("");

  @Option(
      names = "--format",
      paramLabel = "edn|log|json",
      description = "The file format. Default: detected from the contents.")
  private @Nullable String format;

  @Option(
      names = "--nil",
      paramLabel = "absent|unknown",
      description =
          "What a read of nil means: the value was absent, or the result is unknown."
              + " Default: unknown for edn, absent for other formats.")
  private @Nullable String nil;

  @Option(
      names = "--failed-cas",
      paramLabel = "unknown|mismatch|unless-error",
      description =
          "What a failed compare-and-set or other conditional operation means. unknown:"
              + " only that it had no effect, as in Knossos. mismatch: the comparison was false"
              + " at some point during the operation. unless-error: like mismatch, unless the"
              + " operation reports another cause, such as a timeout. Default: unknown for edn,"
              + " unless-error for other formats.")
  private @Nullable String failedCas;

  @Option(
      names = "--initial",
      paramLabel = "VALUE",
      description =
          "The initial value of every key, in EDN: for example 0 or '\"a\"', '[1 2]' for a"
              + " set or queue, '{:x 1}' for a multi-register, or locked for a mutex. Default:"
              + " none.")
  private @Nullable String initial;

  @Option(
      names = "--keys",
      paramLabel = "detect|field|independent",
      description =
          "Whether operations carry their key in a field, or in their value like Jepsen's"
              + " independent tuples. Default: detect.")
  private String keys = "detect";

  @Option(
      names = "--permits",
      paramLabel = "N",
      description =
          "The number of concurrent lock holders allowed in a mutex history with fencing"
              + " tokens. Default: 1.")
  private @Nullable Integer permits;

  @Option(
      names = "--limit",
      paramLabel = "SECONDS",
      description = "Stop with an undecided result after this time. Default: no limit.")
  private @Nullable Double limitSeconds;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Write an HTML timeline of the operations around the violation.")
  private @Nullable Path html;

  @Override
  public Integer call() throws IOException {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw CommandException.usage(
          "file " + file + " does not exist or is not readable",
          "Specify a file that contains a history.");
    }
    Finding finding;
    try {
      finding = judge();
    } catch (HistoryFormatException wrong) {
      throw CommandException.usage(
          file + " cannot be checked: " + wrong.getMessage(),
          "See `gamut lab check --help` for the formats, and select one with --format.");
    }
    Path page = html;
    if (page != null) {
      OutputWriter.write(page, finding.html().get());
      output.progress("timeline written to " + page);
    }
    output.say(finding.text().stripTrailing(), finding.fields());
    return finding.code().code();
  }

  private Finding judge() throws IOException, HistoryFormatException {
    if (TransactionModel.words().contains(model)) {
      return transactions();
    }
    CheckRequest request = request();
    Optional<ConsistencyVerdict> locks = locks(request);
    if (locks.isPresent()) {
      return Finding.of(locks.get());
    }
    String asked = level == null ? LINEARIZABLE : level;
    if (asked.equals(LINEARIZABLE)) {
      return Finding.of(Checks.check(file, request));
    }
    if (asked.startsWith(BOUNDED)) {
      return Finding.of(Checks.judgeStaleness(file, request, bound(asked)));
    }
    List<String> known = new ArrayList<>(List.of(LINEARIZABLE));
    known.addAll(SessionLevel.words());
    known.add(BOUNDED + "2s");
    requireKnown("--level", asked, known);
    return Finding.of(Checks.judge(file, request, SessionLevel.named(asked)));
  }

  /// Empty when there are no tokens, or the plain mutex was asked for.
  private Optional<ConsistencyVerdict> locks(CheckRequest request)
      throws IOException, HistoryFormatException {
    if (permits != null && permits < 1) {
      throw CommandException.usage(
          "--permits is " + permits + ", but must be at least 1", "Omit it to allow one holder.");
    }
    boolean plain = request.model() != Model.MUTEX || level != null || initial != null;
    Optional<ConsistencyVerdict> judgement =
        plain
            ? Optional.empty()
            : Checks.judgeLocks(file, request, Objects.requireNonNullElse(permits, 1));
    if (judgement.isEmpty() && permits != null) {
      throw CommandException.usage(
          "--permits requires a --model mutex history with fencing tokens, and cannot be"
              + " combined with --level or --initial",
          "Record the token of each acquire as the value of its completion.");
    }
    return judgement;
  }

  private static Duration bound(String level) {
    try {
      return TimeToLive.parse(level.substring(BOUNDED.length()));
    } catch (IllegalArgumentException _) {
      throw CommandException.usage(
          "--level is " + level + ", which is not a valid staleness bound",
          "Specify a bound such as bounded=500ms or bounded=2s.");
    }
  }

  private Finding transactions() throws IOException, HistoryFormatException {
    if (nil != null || failedCas != null || initial != null || !keys.equals("detect")) {
      throw CommandException.usage(
          "--nil, --failed-cas, --initial and --keys do not apply to transactions", "Omit them.");
    }
    String asked = level == null ? Isolation.STRICT_SERIALIZABLE.word() : level;
    requireKnown("--level", asked, Isolation.words());
    return Finding.of(
        Checks.judgeTransactions(
            file, format(), TransactionModel.named(model), Isolation.named(asked)));
  }

  private @Nullable HistoryFormat format() {
    if (format == null) {
      return null;
    }
    requireKnown("--format", format, List.of("edn", "log", "json"));
    return HistoryFormat.named(format);
  }

  private CheckRequest request() {
    List<String> models = new ArrayList<>(Model.words());
    models.addAll(TransactionModel.words());
    requireKnown("--model", model, models);
    requireKnown("--keys", keys, List.of("detect", "field", "independent"));
    CheckRequest request =
        CheckRequest.of(Model.named(model))
            .withFormat(format())
            .withKeys(
                switch (keys) {
                  case "field" -> CheckRequest.Keys.FIELD;
                  case "independent" -> CheckRequest.Keys.INDEPENDENT;
                  default -> CheckRequest.Keys.DETECT;
                });
    if (nil != null) {
      requireKnown("--nil", nil, List.of("absent", "unknown"));
      request =
          request.withNilReads(
              nil.equals("absent") ? CheckOptions.NilReads.ABSENT : CheckOptions.NilReads.UNKNOWN);
    }
    if (failedCas != null) {
      requireKnown("--failed-cas", failedCas, List.of("unknown", "mismatch", "unless-error"));
      request =
          request.withFailedConditions(
              switch (failedCas) {
                case "unknown" -> CheckOptions.FailedConditions.NEVER;
                case "mismatch" -> CheckOptions.FailedConditions.ALWAYS;
                default -> CheckOptions.FailedConditions.UNLESS_ERROR;
              });
    }
    request = request.withInitial(initial);
    if (limitSeconds != null) {
      if (!(limitSeconds > 0 && limitSeconds <= LIMIT_SECONDS_MAX)) {
        throw CommandException.usage(
            Text.format(
                "--limit is %s s, but must be greater than 0 and at most one day", limitSeconds),
            "Omit it to search without a time limit.");
      }
      request = request.withLimits(Limits.within((long) (limitSeconds * 1e9), System::nanoTime));
    }
    return request;
  }

  /// What `gamut check` has to say about a history, however it was judged.
  ///
  /// @param fields for JSON
  /// @param html made only when a page was asked for
  record Finding(String text, Map<String, Object> fields, Supplier<String> html, ExitCode code) {
    private static final int COLUMNS = 100;

    static Finding of(CheckReport report) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("verdict", report.verdict().words());
      fields.put("format", report.format().word());
      fields.put("independent", report.independent());
      fields.put("operations", report.history().operations().size());
      fields.put("keys", report.keys().size());
      fields.put("culprits", KeyFields.culprits(report.keys(), report.history()));
      fields.put("note", report.note().strip());
      ExitCode code =
          switch (report.verdict()) {
            case LINEARIZABLE -> ExitCode.DONE;
            case NOT_LINEARIZABLE -> ExitCode.REFUSED;
            case UNDECIDED -> ExitCode.UNKNOWN;
          };
      return new Finding(report.text(COLUMNS), fields, report::html, code);
    }

    static Finding of(ConsistencyVerdict judgement) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("verdict", judgement.verdict());
      fields.put("level", judgement.level());
      fields.put("operations", judgement.history().operations().size());
      List<Map<String, Object>> anomalies = new ArrayList<>();
      for (Anomaly each : judgement.anomalies()) {
        anomalies.add(
            JsonFields.of(
                "name", each.name(),
                "sentence", each.sentence(),
                "operations", each.operations().stream().map(KeyFields::of).toList(),
                "links", each.links()));
      }
      fields.put("anomalies", anomalies);
      fields.put("note", judgement.note());
      ExitCode code =
          switch (judgement.answer()) {
            case KEPT -> ExitCode.DONE;
            case BROKEN -> ExitCode.REFUSED;
            case UNDECIDED -> ExitCode.UNKNOWN;
          };
      return new Finding(judgement.text(COLUMNS), fields, judgement::html, code);
    }
  }

  /// Keys that are not linearizable, and their operations, as plain values for JSON. Operations
  /// have the field names that histories in JSON lines have.
  public static final class KeyFields {
    private KeyFields() {}

    /// Those of some keys that are not linearizable, or were not decided.
    public static List<Map<String, Object>> culprits(List<KeyCheckResult> keys, History history) {
      List<Map<String, Object>> wrong = new ArrayList<>();
      for (KeyCheckResult key : keys) {
        if (key.verdict() != Verdict.LINEARIZABLE) {
          wrong.add(of(key, history));
        }
      }
      return wrong;
    }

    private static Map<String, Object> of(KeyCheckResult key, History history) {
      Map<String, Object> fields = new LinkedHashMap<>();
      put(fields, "key", key.key() == null ? null : key.key().toString());
      put(fields, "verdict", key.verdict().words());
      put(fields, "reason", ViolationExplanation.of(key, history));
      put(fields, "operations", key.operations());
      put(fields, "steps", key.steps());
      put(fields, "stuck", key.stuck() == null ? null : of(key.stuck()));
      put(fields, "waiting", key.waiting().stream().map(KeyFields::of).toList());
      return fields;
    }

    static Map<String, Object> of(Operation operation) {
      Map<String, Object> fields = new LinkedHashMap<>();
      put(fields, "process", operation.process());
      put(fields, "type", operation.outcome().word());
      put(fields, "f", operation.function());
      put(fields, "value", operation.argument());
      if (operation.outcome() == RecordedOutcome.OK
          && operation.completion().value() != UnrecordedValue.UNSAID) {
        put(fields, "result", operation.completion().value());
      }
      if (operation.completion().version() != null) {
        put(fields, "version", operation.completion().version());
      }
      if (operation.completion().error() != null) {
        put(fields, "error", operation.completion().error());
      }
      if (operation.invocation().line() > 0) {
        put(fields, "line", operation.invocation().line());
      }
      put(fields, "description", operation.describe());
      return fields;
    }

    /// JSON has null.
    @SuppressWarnings("NullAway")
    private static void put(Map<String, Object> fields, String name, @Nullable Object value) {
      fields.put(name, value);
    }
  }
}
