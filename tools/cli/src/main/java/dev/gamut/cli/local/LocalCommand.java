package dev.gamut.cli.local;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `gamut local`. Its subcommands are the top-level commands of its group.
@Command(
    name = "local",
    description = {
      "Run a cluster on this machine.",
      "",
      "The word `local` can be omitted. `gamut status` shows the state of the cluster."
    },
    synopsisSubcommandLabel = "COMMAND")
public final class LocalCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand");
  }
}
