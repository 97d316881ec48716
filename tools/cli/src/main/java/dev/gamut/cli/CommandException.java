package dev.gamut.cli;

import dev.gamut.backup.BackupException;
import dev.gamut.base.NameSuggestions;
import dev.gamut.model.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A command that ends without doing what was asked. It says what happened, why, and what to do:
/// whoever reads it has only this text.
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ExitCode exit;
  private final @Nullable String remedy;
  private final @Nullable Refusal refusal;

  private CommandException(ExitCode exit, String message, @Nullable String remedy) {
    this(exit, message, remedy, null);
  }

  private CommandException(
      ExitCode exit, String message, @Nullable String remedy, @Nullable Refusal refusal) {
    super(message);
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
        exit, text(), remedy == null ? more : remedy + "\n" + more, refusal);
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
