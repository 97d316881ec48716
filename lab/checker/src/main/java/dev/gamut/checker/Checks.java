package dev.gamut.checker;

import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormat;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.HistoryReader;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.linearizability.LinearizabilityChecker;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.checker.linearizability.problem.CheckOptions;
import dev.gamut.checker.linearizability.problem.CheckOptions.NilReads;
import dev.gamut.checker.lock.LockChecker;
import dev.gamut.checker.session.BoundedStaleness;
import dev.gamut.checker.session.SessionChecker;
import dev.gamut.checker.session.SessionLevel;
import dev.gamut.checker.transaction.Isolation;
import dev.gamut.checker.transaction.TransactionChecker;
import dev.gamut.checker.transaction.TransactionModel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// The entry point of the history checkers, which test a recorded history of any system against a
/// consistency model. Each method reads the history, detects its format unless the caller specifies
/// one, and runs one checker:
///
///     check               LinearizabilityChecker   linearizability, key by key
///     judge               SessionChecker           levels weaker than linearizability
///     judgeStaleness      BoundedStaleness         reads that are stale by at most a given time
///     judgeTransactions   TransactionChecker       transaction isolation levels
///     judgeLocks          LockChecker              locks with leases and fencing tokens
///
/// A reported violation is certain. A search that reaches its limits reports the history as
/// undecided. The transaction checker can miss anomalies when the order of writes is unknown.
///
/// See `lab/checker/README.md`.
public final class Checks {
  /// Editors of Windows put it before the text.
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private Checks() {}

  /// Judges the history in a file, which may be compressed with gzip.
  ///
  /// @throws IOException when the file cannot be read
  /// @throws HistoryFormatException when it is no history, or not one that the model can judge
  public static CheckReport check(Path file, CheckRequest request)
      throws IOException, HistoryFormatException {
    return check(text(Files.readAllBytes(file)), request);
  }

  /// What is no UTF-8 becomes a replacement character: the reader then names the line.
  private static String text(byte[] bytes) throws IOException {
    boolean compressed = bytes.length > 2 && (bytes[0] & 0xff) == 0x1f && (bytes[1] & 0xff) == 0x8b;
    String text = new String(compressed ? unpacked(bytes) : bytes, StandardCharsets.UTF_8);
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }

  private static byte[] unpacked(byte[] bytes) throws IOException {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      return in.readAllBytes();
    }
  }

  /// Judges the history that a text holds.
  ///
  /// @throws HistoryFormatException when it is no history, or not one that the model can judge
  public static CheckReport check(String text, CheckRequest request) throws HistoryFormatException {
    Understood read = read(text, request);
    return new CheckReport(
        read.history(),
        read.format(),
        read.independent(),
        read.options(),
        nilReads(read.history()),
        LinearizabilityChecker.check(
            read.history(), request.model(), read.options(), request.limits()));
  }

  /// Judges the history in a file by a level below linearizability.
  ///
  /// @throws IOException when the file cannot be read
  /// @throws HistoryFormatException when it is no history, or not one that can be judged so
  public static ConsistencyVerdict judge(Path file, CheckRequest request, SessionLevel level)
      throws IOException, HistoryFormatException {
    Understood read = read(text(Files.readAllBytes(file)), request);
    NilReads nil = read.options().nilReads();
    return read.noting(SessionChecker.check(read.history(), level, nil, request.limits()));
  }

  /// Judges whether the reads of the history in a file return what was there at most so long before
  /// they began.
  ///
  /// @throws IOException when the file cannot be read
  /// @throws HistoryFormatException when it is no history, or not one that can be judged so
  public static ConsistencyVerdict judgeStaleness(Path file, CheckRequest request, Duration bound)
      throws IOException, HistoryFormatException {
    Understood read = read(text(Files.readAllBytes(file)), request);
    var how = new BoundedStaleness.Options(read.options(), request.limits());
    return read.noting(
        BoundedStaleness.check(read.history(), request.model(), bound.toNanos(), how));
  }

  /// Judges the transactions of the history in a file.
  ///
  /// @param format null to tell it from the text
  /// @throws IOException when the file cannot be read
  /// @throws HistoryFormatException when it is no history of such transactions
  public static ConsistencyVerdict judgeTransactions(
      Path file, @Nullable HistoryFormat format, TransactionModel model, Isolation level)
      throws IOException, HistoryFormatException {
    String text = text(Files.readAllBytes(file));
    HistoryFormat known = format == null ? HistoryReader.detect(text) : format;
    return TransactionChecker.check(HistoryReader.read(text, known, false), model, level);
  }

  /// Judges the locks of the history in a file, when their operations carry fencing tokens.
  ///
  /// @param request with [Model#MUTEX]
  /// @param permits how many may hold a lock at once
  /// @return empty when the history has no tokens: then it is one of a plain mutex, for [#check]
  /// @throws IOException when the file cannot be read
  /// @throws HistoryFormatException when it is no history of such locks
  public static Optional<ConsistencyVerdict> judgeLocks(
      Path file, CheckRequest request, int permits) throws IOException, HistoryFormatException {
    History history = parse(text(Files.readAllBytes(file)), request).history();
    return LockChecker.hasTokens(history)
        ? Optional.of(LockChecker.check(history, permits))
        : Optional.empty();
  }

  /// A history, and how its text was understood.
  private record Understood(
      History history, HistoryFormat format, boolean independent, CheckOptions options) {
    ConsistencyVerdict noting(ConsistencyVerdict judgement) {
      return judgement.noting(CheckReport.note(nilReads(history), options));
    }

    Understood with(History other) {
      return new Understood(other, format, independent, options);
    }
  }

  private static Understood read(String text, CheckRequest request) throws HistoryFormatException {
    Understood parsed = parse(text, request);
    request.model().accept(parsed.history());
    String initial = request.initial();
    return initial == null
        ? parsed
        : parsed.with(InitialValues.before(parsed.history(), request.model(), initial));
  }

  private static Understood parse(String text, CheckRequest request) throws HistoryFormatException {
    HistoryFormat named = request.format();
    HistoryFormat format = named == null ? HistoryReader.detect(text) : named;
    boolean independent = request.keys() == CheckRequest.Keys.INDEPENDENT;
    History history = HistoryReader.read(text, format, independent);
    if (request.keys() == CheckRequest.Keys.DETECT && isIndependent(history, request.model())) {
      independent = true;
      history = HistoryReader.read(text, format, true);
    }
    return new Understood(history, format, independent, options(request, format));
  }

  private static CheckOptions options(CheckRequest request, HistoryFormat format) {
    CheckOptions.NilReads nil = request.nilReads();
    CheckOptions.FailedConditions failed = request.failedConditions();
    return new CheckOptions(
        nil == null ? usualNil(format) : nil, failed == null ? usualFailure(format) : failed);
  }

  /// To Knossos a failed operation is one that did not take place, whatever it was. Porcupine,
  /// which reads the log lines of etcd's tests, takes a failed comparison for one that did not
  /// hold.
  private static CheckOptions.FailedConditions usualFailure(HistoryFormat format) {
    return switch (format) {
      case EDN -> CheckOptions.FailedConditions.NEVER;
      case LOG, JSON_LINES -> CheckOptions.FailedConditions.UNLESS_ERROR;
    };
  }

  /// Knossos, whose format EDN is, takes a read of nil for one of which nothing is known. The log
  /// lines that have been checked most are those of etcd, where nil is a key that is not there.
  private static CheckOptions.NilReads usualNil(HistoryFormat format) {
    return switch (format) {
      case EDN -> CheckOptions.NilReads.UNKNOWN;
      case LOG, JSON_LINES -> CheckOptions.NilReads.ABSENT;
    };
  }

  private static int nilReads(History history) {
    int count = 0;
    for (Operation operation : history.operations()) {
      boolean reads = operation.function().equals("read") || operation.function().equals("get");
      boolean nil =
          operation.outcome() == RecordedOutcome.OK && operation.completion().value() == null;
      count += reads && nil ? 1 : 0;
    }
    return count;
  }

  private static boolean isIndependent(History history, Model model) {
    for (Operation operation : history.operations()) {
      if (operation.key() != null || !isTuple(operation, model)) {
        return false;
      }
    }
    return true;
  }

  /// Whether an operation's value is a key with what the operation would otherwise have. Pairs that
  /// an operation has anyway (compare-and-set, two steps of a transaction) are no tuples.
  private static boolean isTuple(Operation operation, Model model) {
    if (!(operation.argument() instanceof List<?> pair) || pair.size() != 2) {
      return false;
    }
    @Nullable Object key = pair.get(0);
    @Nullable Object value = pair.get(1);
    return switch (operation.function()) {
      case "cas", "put-if-version" -> value instanceof List<?> inner && inner.size() == 2;
      case "txn" -> model == Model.MULTI_REGISTER && !(key instanceof List<?>);
      default -> true;
    };
  }
}
