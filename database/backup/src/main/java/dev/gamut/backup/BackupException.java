package dev.gamut.backup;

import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An expected failure of a backup operation, with its remedy.
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The class of a failure, in the order of the exit codes from 1.
  public enum Kind {
    /// The request was rejected, or refers to something that does not exist.
    REFUSED,
    /// An argument or a configuration file is invalid.
    USAGE,
    /// The outcome of a write is unknown.
    UNKNOWN,
    /// A node or the storage is unavailable.
    UNAVAILABLE
  }

  private final Kind kind;
  private final String remedy;
  private final @Nullable Refusal refusal;
  private final @Nullable String file;
  private final boolean isPermanent;

  private BackupException(Kind kind, String message, String remedy, @Nullable Refusal refusal) {
    this(kind, message, remedy, refusal, null, false);
  }

  private BackupException(
      Kind kind,
      String message,
      String remedy,
      @Nullable Refusal refusal,
      @Nullable String file,
      boolean isPermanent) {
    super(message);
    this.isPermanent = isPermanent;
    this.file = file;
    this.kind = kind;
    this.remedy = remedy;
    this.refusal = refusal;
  }

  public static BackupException refused(String message, String remedy) {
    return new BackupException(Kind.REFUSED, message, remedy, null);
  }

  /// Returns a failure because a file of the repository is missing or damaged.
  public static BackupException damaged(String file, String message, String remedy) {
    return new BackupException(Kind.REFUSED, message, remedy, null, file, false);
  }

  /// Returns a failure that recurs whenever the operation is repeated with the same arguments.
  public static BackupException permanent(String message, String remedy) {
    return new BackupException(Kind.REFUSED, message, remedy, null, null, true);
  }

  public static BackupException usage(String message, String remedy) {
    return new BackupException(Kind.USAGE, message, remedy, null);
  }

  public static BackupException unavailable(String message, String remedy) {
    return new BackupException(Kind.UNAVAILABLE, message, remedy, null);
  }

  /// Returns the failure that an unsuccessful reply of the cluster reports.
  public static BackupException of(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure failure) -> {
        Refusal refusal = failure.reason().refusal();
        yield new BackupException(
            Kind.values()[refusal.exitCode() - 1], failure.message(), "", refusal);
      }
      case Reply.Written(Outcome.Unknown(Outcome.Cause cause), _) ->
          new BackupException(
              Kind.UNKNOWN,
              "the outcome of the write is unknown: "
                  + cause.name().toLowerCase(Locale.ROOT).replace('_', ' '),
              "",
              null);
      default -> throw new IllegalStateException("unexpected reply: " + reply);
    };
  }

  /// Returns this failure with an additional line in its remedy.
  public BackupException adding(String more) {
    return new BackupException(
        kind, text(), remedy.isEmpty() ? more : remedy + "\n" + more, refusal, file, isPermanent);
  }

  public Kind kind() {
    return kind;
  }

  /// Returns what the user can do; empty if there is no advice.
  public String remedy() {
    return remedy;
  }

  /// Returns the error code of the cluster, or null if the failure is not one of its replies.
  public @Nullable Refusal refusal() {
    return refusal;
  }

  /// Returns the missing or damaged file that caused the failure, or null for any other cause.
  public @Nullable String file() {
    return file;
  }

  public boolean isPermanent() {
    return isPermanent;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
