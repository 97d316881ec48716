package dev.gamut.cli;

import dev.gamut.backup.BackupException;
import dev.gamut.base.NameSuggestions;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.importing.records.InputException;
import dev.gamut.model.Refusal;
import dev.gamut.sql.QueryException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An expected failure of a command, with its exit code. The message names the object and the
/// cause, and the remedy tells the user what to do.
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ExitCode exit;
  private final @Nullable String remedy;
  private final @Nullable Refusal refusal;
  private final transient @Nullable WriteFailure writeFailure;

  private CommandException(ExitCode exit, String message, @Nullable String remedy) {
    this(exit, message, remedy, null);
  }

  private CommandException(
      ExitCode exit, String message, @Nullable String remedy, @Nullable Refusal refusal) {
    this(exit, message, remedy, refusal, null);
  }

  private CommandException(
      ExitCode exit,
      String message,
      @Nullable String remedy,
      @Nullable Refusal refusal,
      @Nullable WriteFailure writeFailure) {
    super(message);
    this.writeFailure = writeFailure;
    this.refusal = refusal;
    this.exit = exit;
    this.remedy = remedy == null || remedy.isEmpty() ? null : remedy;
  }

  public static CommandException refused(String message, String remedy) {
    return new CommandException(ExitCode.REFUSED, message, remedy);
  }

  public static CommandException usage(String message, String remedy) {
    return new CommandException(ExitCode.USAGE, message, remedy);
  }

  public static CommandException unknown(String message, String remedy) {
    return new CommandException(ExitCode.UNKNOWN, message, remedy);
  }

  public static CommandException unavailable(String message, String remedy) {
    return new CommandException(ExitCode.UNAVAILABLE, message, remedy);
  }

  /// What the cluster replied. Its cause may be looked for.
  public static CommandException of(Refusal refusal, String message, String remedy) {
    return new CommandException(ExitCode.values()[refusal.exitCode()], message, remedy, refusal);
  }

  /// Returns the command's form of a failure of the backup engine.
  public static CommandException of(BackupException failure) {
    ExitCode exit = ExitCode.valueOf(failure.kind().name());
    return new CommandException(exit, failure.text(), failure.remedy(), failure.refusal());
  }

  /// Returns the command's form of a failure of a SQL statement.
  public static CommandException of(QueryException failure) {
    ExitCode exit =
        switch (failure.kind()) {
          case REFUSED -> ExitCode.REFUSED;
          case USAGE -> ExitCode.USAGE;
          case UNAVAILABLE -> ExitCode.UNAVAILABLE;
        };
    return new CommandException(exit, failure.text(), failure.remedy());
  }

  /// Returns the command's form of an unreadable input file.
  public static CommandException of(InputException failure) {
    return usage(failure.text(), failure.remedy());
  }

  /// Refuses what an option cannot be.
  public static void requireKnown(String option, String given, List<String> known) {
    if (!known.contains(given)) {
      throw usage(
          option + " is " + given + NameSuggestions.hint(given, known),
          "Valid values: " + String.join(", ", known) + ".");
    }
  }

  /// The same, with more to say of what to do.
  public CommandException adding(String more) {
    return new CommandException(
        exit, text(), remedy == null ? more : remedy + "\n" + more, refusal, writeFailure);
  }

  /// Returns a copy with the reason why a write was not applied, or null if that is not known.
  public CommandException with(@Nullable WriteFailure cause) {
    return new CommandException(exit, text(), remedy, refusal, cause);
  }

  /// Returns why a write was not applied, or null for any other failure.
  @Nullable WriteFailure writeFailure() {
    return writeFailure;
  }

  /// What the cluster replied; null for a failure that is not its reply.
  public @Nullable Refusal refusal() {
    return refusal;
  }

  public ExitCode exit() {
    return exit;
  }

  public @Nullable String remedy() {
    return remedy;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
