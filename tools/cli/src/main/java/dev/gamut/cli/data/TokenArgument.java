package dev.gamut.cli.data;

import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/// Accepts a base64url token as an option's value even if it starts like a short option.
final class TokenArgument implements IParameterPreprocessor {
  private static final Pattern WITH_HYPHEN = Pattern.compile("-[\\w-]{11,}");

  @Override
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    String next = arguments.isEmpty() ? "" : arguments.peek();
    if (!WITH_HYPHEN.matcher(next).matches() || command.optionsMap().containsKey(next)) {
      return false;
    }
    option.setValue(arguments.pop());
    return true;
  }
}
