package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class MainTest {
  @Test
  void everyCommandExplainsItselfWithAnExample() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    List<CommandLine> commands = new ArrayList<>();
    leaves(Main.commandLine(nowhere, nowhere), commands);
    for (CommandLine command : commands) {
      String name = command.getCommandSpec().qualifiedName();
      String[] path = name.substring("gamut ".length()).split(" ");
      List<String> arguments = new ArrayList<>(List.of(path));
      arguments.add("--help");
      Run run = Run.gamut(arguments.toArray(String[]::new));
      assertEquals(0, run.exit(), name);
      String standard = CommandAliases.standardName(command.getCommandSpec());
      assertTrue(run.out().startsWith("Usage: " + standard + " "), run.out());
      assertTrue(run.out().contains("Example"), name + " --help shows no example");
    }
  }

  @Test
  void theOverviewFitsOnOneScreenAndListsEveryCommand() {
    String help = Run.gamut("--help").out();
    assertTrue(help.lines().count() <= 24, help);
    assertTrue(help.lines().allMatch(line -> line.length() <= 80), help);
    assertEquals(
        Commands.all().keySet().stream().filter(Commands::isListed).sorted().toList(),
        help.lines()
            .filter(line -> line.matches("  \\S.*"))
            .flatMap(line -> Stream.of(line.strip().split("  ", 2)[0].split(", ")))
            .sorted()
            .toList());
  }

  @Test
  void helpMentionsTheReleasedSpellingsOfOptions() {
    String help = Run.gamut("put", "--help").out();
    assertTrue(
        help.endsWith("Also accepted: --bytes for --text, --expect for --if-value.\n"), help);
  }

  @Test
  void everyCommandAnswersProgramsToo() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    List<CommandLine> commands = new ArrayList<>();
    leaves(Main.commandLine(nowhere, nowhere), commands);
    for (CommandLine command : commands) {
      String name = command.getCommandSpec().qualifiedName();
      // The demo has no answer: it is a story for people.
      boolean answers = !command.getCommandName().equals("demo");
      assertEquals(answers, command.getCommandSpec().findOption("--output") != null, name);
      assertTrue(command.getCommandSpec().findOption("--help") != null, name);
    }
  }

  private static void leaves(CommandLine command, List<CommandLine> found) {
    if (command.getSubcommands().isEmpty()) {
      found.add(command);
    }
    command.getSubcommands().values().forEach(below -> leaves(below, found));
  }

  @Test
  void noCommandAtAllIsWrongUsage() {
    Run run = Run.gamut();
    assertEquals(ExitCode.USAGE.code(), run.exit());
    assertTrue(run.err().contains("missing command"), run.err());
  }

  @Test
  void aSlipOfTheFingersIsAnsweredWithTheNearestName() {
    Run run = Run.gamut("tets");
    assertEquals(ExitCode.USAGE.code(), run.exit());
    assertEquals(
        "gamut: unknown command tets; did you mean \"lab test\"?\n       See `gamut --help`.\n",
        run.err());
    assertEquals("", run.out());
  }

  @Test
  void programsGetTheirErrorsAsJson() {
    Run run = Run.gamut("zzz", "--output", "json");
    assertEquals(
        "{\"error\":\"unknown command zzz\",\"remedy\":\"See `gamut --help`.\",\"exit\":2}\n",
        run.err());
  }

  @Test
  void aKeyOrValueNamedJsonDoesNotSwitchTheOutput() {
    for (String[] arguments :
        new String[][] {
          {"get", "json", "json", "--limitt"},
          {"put", "t", "json", "json", "--server", "nowhere"},
          {"get", "t", "-o", "text", "json", "--server", "nowhere"}
        }) {
      Run run = Run.gamut(arguments);
      assertEquals(ExitCode.USAGE.code(), run.exit());
      assertTrue(run.err().startsWith("gamut: "), run.err());
    }
    for (String option : new String[] {"-ojson", "-o=json", "--output=json"}) {
      assertTrue(Run.gamut("get", "t", "k", "--server", "nowhere", option).err().startsWith("{"));
    }
  }
}
