package dev.gamut.model;

import static dev.gamut.model.Refusal.Retry.LATER;
import static dev.gamut.model.Refusal.Retry.NEVER;
import static dev.gamut.model.Refusal.Retry.NO;
import static dev.gamut.model.Refusal.Retry.UNSAFE;

import java.util.Locale;
import java.util.regex.Pattern;

/// The error codes: the reasons why a request is rejected or its outcome is unknown. HTTP, gRPC,
/// the command line, the Java client and the manual all use this list. Each code has an HTTP
/// status, a gRPC status, a retry policy and advice for the user.
///
/// Applications depend on the names and numbers, which never change.
public enum Refusal {
  INVALID_REQUEST(400, "INVALID_ARGUMENT", NEVER, "correct the request"),
  LIMIT_EXCEEDED(
      413, "INVALID_ARGUMENT", NEVER, "stay within the limit stated in the error message"),
  UNSUPPORTED_ENCODING(
      415,
      "INVALID_ARGUMENT",
      NEVER,
      "send the body uncompressed, without a content-encoding header"),
  UNSUPPORTED_MEDIA_TYPE(
      415,
      "INVALID_ARGUMENT",
      NEVER,
      "send a change in the format described in docs/reference/http.md, with the header"
          + " content-type: application/json"),
  NOT_FOUND(404, "NOT_FOUND", NO, "write the item first"),
  NO_SUCH_TABLE(404, "NOT_FOUND", NO, "create the table, or list the tables to check the name"),
  TABLE_EXISTS(409, "ALREADY_EXISTS", NO, "use the existing table, or choose another name"),
  NO_SUCH_INDEX(
      404, "NOT_FOUND", NO, "create the index, or list the table's indexes to check the name"),
  NO_SUCH_FLAG(404, "NOT_FOUND", NO, "set the flag, or list the flags to check the name"),
  INDEX_EXISTS(409, "ALREADY_EXISTS", NO, "use the existing index, or choose another name"),
  LOCK_HELD(409, "FAILED_PRECONDITION", NO, "retry later, or wait for the lock with waitMillis"),
  CLAIM_GONE(
      409,
      "NOT_FOUND",
      NO,
      "stop the work that the lock protects, because another client may hold it, and"
          + " acquire the lock again"),
  CONDITION_NOT_MET(
      412,
      "FAILED_PRECONDITION",
      NO,
      "read the item again, and retry with its current version if the write is still needed"),
  TRANSACTION_CONFLICT(
      409,
      "ABORTED",
      LATER,
      "nothing was applied: retry the transaction, with a new operation id if it has one"),
  CONDITION_REQUIRED(
      428,
      "INVALID_ARGUMENT",
      NO,
      "read the item, and make the write conditional on its version or its absence"),
  FENCED(
      409,
      "FAILED_PRECONDITION",
      NO,
      "stop the work that the lock protects, and acquire the lock again"),
  CHANGES_GONE(
      410,
      "OUT_OF_RANGE",
      NO,
      "rescan the table to recover the missed changes, and resume from the position in the"
          + " error message"),
  OPERATION_ID_REUSED(
      422,
      "INVALID_ARGUMENT",
      NO,
      "use a new sequence number for this write; to restart at 1, use a new client id"),
  LEVEL_NOT_OFFERED(
      400, "INVALID_ARGUMENT", NO, "request a consistency level that the table supports"),
  UNAUTHENTICATED(
      401,
      "UNAUTHENTICATED",
      NO,
      "create a token with `gamut user create`, and send it in the header 'Authorization:"
          + " Bearer TOKEN'"),
  FORBIDDEN(403, "PERMISSION_DENIED", NO, "use credentials that have the required privileges"),
  FOREIGN_PAGE(
      403,
      "PERMISSION_DENIED",
      NO,
      "to allow this page, add its origin, such as https://app.example.com, to"
          + " allowedOrigins in each node's node.json, and restart the nodes"),
  OVERLOADED(
      429,
      "RESOURCE_EXHAUSTED",
      LATER,
      "nothing was applied: retry after a short delay, or reduce the load"),
  BODY_TIMEOUT(
      408,
      "UNAVAILABLE",
      LATER,
      "nothing was applied: resend the body without pauses, or in smaller requests"),
  READ_ONLY(
      507,
      "RESOURCE_EXHAUSTED",
      LATER,
      "nothing was applied: if the disk is full, delete unneeded data or enlarge the disk"),
  UNAVAILABLE(
      503,
      "UNAVAILABLE",
      LATER,
      "nothing was applied: retry; if that fails, start the nodes that the cluster status"
          + " reports as down"),
  UNKNOWN_OUTCOME(
      504,
      "UNKNOWN",
      UNSAFE,
      "the write may have been applied: retry with the same operation id, or read the item"),
  INTERNAL(500, "INTERNAL", UNSAFE, "this is a bug: see the node's log for details");

  /// The retry policy of an error, which also determines the exit code of a command.
  public enum Retry {
    /// Retry only after something else has changed, such as the item or the lock.
    NO(1),
    /// Do not retry: every node always rejects this request.
    NEVER(2),
    /// Retry only with the same operation id, because the request may have been applied.
    UNSAFE(3),
    /// Retry unchanged: nothing was applied, and the request may succeed later.
    LATER(4);

    private final int exitCode;

    Retry(int exitCode) {
      this.exitCode = exitCode;
    }
  }

  /// The reasons for which a change or transaction exceeds a size limit. Replicas store outcomes as
  /// text, so the reasons are the same in every release.
  private static final Pattern SIZE_LIMIT =
      Pattern.compile(
          "(it would be \\d+ bytes long; \\d+ are allowed"
              + "|the value to return has \\d+ bytes; the limit is \\d+"
              + "|the document is too large for the index '.*"
              + "|the transaction would have more than \\d+ keys"
              + "|the transaction would change more than \\d+ index entries.*"
              + "|the transaction would lock more than \\d+ bytes.*"
              + "|a range read examines more than .*"
              + "|it has too many steps for a document of \\d+ bytes"
              + "|the transaction would (change documents of|replace) more than \\d+ bytes in one"
              + " partition( of a table that keeps its changes)?)$");

  private final int http;
  private final String grpc;
  private final Retry retry;
  private final String advice;

  Refusal(int http, String grpc, Retry retry, String advice) {
    this.http = http;
    this.grpc = grpc;
    this.retry = retry;
    this.advice = advice;
  }

  /// Returns the error for the reason of an [Outcome.Impossible] or an [Outcome.Aborted], which may
  /// be preceded by the item that it concerns.
  public static Refusal ofFailedChange(String why) {
    return SIZE_LIMIT.matcher(why).find() ? LIMIT_EXCEEDED : CONDITION_NOT_MET;
  }

  /// Returns the error code as it appears in JSON, gRPC trailers and metrics.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the HTTP status code.
  public int http() {
    return http;
  }

  /// Returns the name of the gRPC status code.
  public String grpc() {
    return grpc;
  }

  /// Returns the exit code of a command that fails with this error.
  public int exitCode() {
    return retry.exitCode;
  }

  /// Returns whether and how the request can be retried.
  public Retry retry() {
    return retry;
  }

  /// Returns a sentence that tells the user how to resolve the error.
  public String advice() {
    return advice;
  }

  /// Returns `refused` if the request was not applied and never will be, or `unknown` if it may
  /// have been applied.
  public String outcome() {
    return retry == Retry.UNSAFE ? "unknown" : "refused";
  }

  /// Returns whether responses with this error include a retry delay.
  public boolean hasPause() {
    return this == OVERLOADED || this == UNAVAILABLE;
  }
}
