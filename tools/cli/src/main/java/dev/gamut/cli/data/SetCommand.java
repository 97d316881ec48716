package dev.gamut.cli.data;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.SharedSet;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Table;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `gamut set`.
@Command(
    name = "set",
    description = {
      "Manage sets of strings, such as the tags of a post.",
      "",
      "A set is a partition key, and each element is an item with the element as its sort key. In"
          + " a table created with --strategy leaderless --conflict add-wins, the set is a CRDT:"
          + " any node that reaches W replicas accepts changes, and a removal affects"
          + " only the additions that it has observed."
    },
    footer = {
      "",
      "Examples:",
      "  gamut table create tags --strategy leaderless --conflict add-wins",
      "  gamut set add tags post1 red green",
      "  gamut set list tags post1"
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      SetCommand.Add.class,
      SetCommand.Remove.class,
      SetCommand.ListElements.class,
      SetCommand.Has.class
    })
public final class SetCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand");
  }

  /// A command about one set.
  abstract static class OfSet extends DataCommand.OfTable {
    @Parameters(index = "1", paramLabel = "KEY", description = "The set's key, as text.")
    private String key = "";

    abstract ExitCode run(SharedSet set) throws IOException;

    @Override
    public final ExitCode run(TcpClient client) throws IOException, InterruptedException {
      Call known = new Call.RecallTable(tableName, connection.timeoutNanos());
      Table table = client.ask(known, Reply.TableIs.class).table();
      if (table.spec().quorums().conflict() == ConflictPolicy.COUNTER) {
        throw CommandException.usage(
            tableName + " stores counters, not sets",
            "Increment a counter with `gamut update "
                + tableName
                + " KEY --add 1`. For sets, use another table, such as one created with"
                + " --conflict add-wins.");
      }
      try {
        return run(client.table(tableName, connection.timeoutNanos()).asSet(key));
      } catch (GamutException failure) {
        throw Replies.failed(failure);
      }
    }
  }

  /// A command that is given elements.
  abstract static class Change extends OfSet {
    @Parameters(
        index = "2..*",
        arity = "0..*",
        paramLabel = "ELEMENT",
        description = "The elements, taken literally. Put -- before elements that start with -.")
    private List<String> elements = new ArrayList<>();

    @Option(
        names = "--from",
        paramLabel = "FILE",
        description = "Also read elements from this file, one per line; - for standard input.")
    private @Nullable String file;

    final List<String> elements() throws IOException {
      List<String> all = new ArrayList<>(elements);
      if (file != null) {
        all.addAll(lines(file));
      } else if (all.isEmpty()) {
        throw CommandException.usage(
            "no elements were specified", "List them as arguments, or use --from FILE.");
      }
      return all;
    }

    private static List<String> lines(String file) throws IOException {
      try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file));
          BufferedReader lines =
              new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder()))) {
        List<String> all = new ArrayList<>(lines.readAllLines());
        if (!all.isEmpty() && all.getFirst().startsWith("\ufeff")) {
          all.set(0, all.getFirst().substring(1));
        }
        all.removeIf(String::isEmpty);
        return all;
      } catch (NoSuchFileException _) {
        throw CommandException.usage(
            "file not found: " + file, "--from takes a file, or - for standard input.");
      } catch (CharacterCodingException _) {
        throw CommandException.usage(file + " is not valid UTF-8", "Save it as UTF-8.");
      }
    }

    final void say(String done, int count) {
      output.sayDone(
          Text.format("%s %,d %s", done, count, count == 1 ? "element" : "elements"),
          JsonFields.of("outcome", "applied", "elements", count));
    }
  }

  @Command(
      name = "add",
      description = {
        "Add elements to a set.",
        "",
        "Adding an existing element again resets its TTL."
      },
      footer = {
        "",
        "Examples:",
        "  gamut set add tags post1 red green",
        "  gamut set add online room7 ann --ttl 30s",
        "  gamut set add words english --from words.txt",
        "",
        "Exit codes: 0 added; 1 the table was not found; 2 invalid element or file; 3 the outcome"
            + " is unknown for some elements; 4 some elements were not added. After 3 or 4, it is"
            + " safe to retry."
      })
  static final class Add extends Change {
    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        description =
            "Time to live of the elements: 90s, 30m, 12h, 7d, or never. Default: the table's TTL.")
    private @Nullable String ttl;

    @Override
    ExitCode run(SharedSet set) throws IOException {
      List<String> elements = elements();
      if (ttl == null) {
        set.addAll(elements);
      } else {
        set.addAll(elements, TypedValues.ttl(ttl));
      }
      say("added", elements.size());
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "remove",
      description = {
        "Remove elements from a set.",
        "",
        "Removing an element that is not in the set succeeds."
      },
      footer = {
        "",
        "Examples:",
        "  gamut set remove tags post1 red",
        "",
        "Exit codes: 0 removed; 1 the table was not found; 2 invalid element or file; 3 the"
            + " outcome is unknown for some elements; 4 some elements were not removed. After 3"
            + " or 4, it is safe to retry."
      })
  static final class Remove extends Change {
    @Override
    ExitCode run(SharedSet set) throws IOException {
      List<String> elements = elements();
      set.removeAll(elements);
      say("removed", elements.size());
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "list",
      description = {
        "List the elements of a set, one per line, in byte order.",
        "",
        "Control characters are escaped. Use --output json for the exact elements."
      },
      footer = {
        "",
        "Examples:",
        "  gamut set list tags post1",
        "  gamut set list words english --limit 10 --output json",
        "",
        "Exit codes: 0 success; 1 the table was not found; 4 timed out."
      })
  static final class ListElements extends OfSet {
    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "Maximum number of elements. Default: all.")
    private long limit = Long.MAX_VALUE;

    @Mixin private ReadCommandOptions read = new ReadCommandOptions();

    @Override
    ExitCode run(SharedSet set) {
      if (limit < 1) {
        throw CommandException.usage(
            "--limit is " + limit, "It must be at least 1. Omit it to list all elements.");
      }
      set.members().with(ReadOptions.DEFAULT.at(read.level())).stream()
          .limit(limit)
          .forEach(element -> output.say(Text.visible(element), Map.of("element", element)));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "has",
      description = "Check whether a set contains an element.",
      footer = {
        "",
        "Examples:",
        "  gamut set has tags post1 red",
        "",
        "Exit codes: 0 the set contains the element; 1 it does not, or the table was not found; 4"
            + " timed out."
      })
  static final class Has extends OfSet {
    @Parameters(index = "2", paramLabel = "ELEMENT", description = "The element, as text.")
    private String element = "";

    @Override
    ExitCode run(SharedSet set) {
      boolean isThere = set.contains(element);
      output.say(isThere ? "yes" : "no", JsonFields.of("element", element, "there", isThere));
      return isThere ? ExitCode.DONE : ExitCode.REFUSED;
    }
  }
}
