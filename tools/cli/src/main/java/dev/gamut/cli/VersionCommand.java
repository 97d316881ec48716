package dev.gamut.cli;

import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `gamut version`.
@Command(
    name = "version",
    description = "Show the version of this command.",
    footer = {"", "Example:", "  gamut version"})
final class VersionCommand implements Callable<Integer> {
  @Mixin private OutputOptions output = new OutputOptions();

  static String version() {
    String version = VersionCommand.class.getPackage().getImplementationVersion();
    return version == null ? "(from sources)" : version;
  }

  @Override
  public Integer call() {
    output.say("gamut " + version(), Map.of("version", version()));
    return ExitCode.DONE.code();
  }
}
