package dev.gamut.cli;

import dev.gamut.backup.BackupProgressListener;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.NodeId;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `--output`: every command that says something says it as text for people or as one JSON value a
/// line for programs. Progress and errors go to the error stream in both.
public final class OutputOptions implements BackupProgressListener {
  /// How an answer is written.
  public enum Format {
    text,
    json
  }

  @Option(
      names = {"-o", "--output"},
      paramLabel = "text|json",
      description = "Output format: ${COMPLETION-CANDIDATES}. Default: text.")
  private Format format = Format.text;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec mixee = CommandSpec.create();

  /// Whether a line on the terminal waits to be replaced.
  private boolean open;

  private final Set<NodeId> unreachable = new TreeSet<>();

  /// Warns of nodes that a change has not reached, and lists them in later JSON output.
  public void reportUnreachable(List<NodeId> nodes) {
    if (unreachable.addAll(nodes)) {
      progress(
          "warning: the unreachable nodes " + nodes + " apply this change when they reconnect");
    }
  }

  private Map<String, ?> withUnreachable(Map<String, ?> json) {
    if (unreachable.isEmpty()) {
      return json;
    }
    Map<String, Object> fields = new LinkedHashMap<>(json);
    fields.put("unreachableNodes", unreachable.stream().map(NodeId::toString).toList());
    return fields;
  }

  public boolean isJson() {
    return format == Format.json;
  }

  /// Whether people read the answer on a terminal.
  public boolean isShown() {
    return Terminal.Stream.OUTPUT.isTerminal();
  }

  /// Text in a colour or style, where the terminal has it and people want it.
  ///
  /// @param style as in `bold,green`
  public String styled(String style, String text) {
    return mixee.commandLine().getColorScheme().ansi().enabled()
        ? Ansi.ON.string("@|" + style + " " + text + "|@")
        : text;
  }

  /// Writes the one or the other form of the same answer.
  public void say(String text, Map<String, ?> json) {
    PrintWriter out = mixee.commandLine().getOut();
    out.println(isJson() ? Json.write(withUnreachable(json)) : text);
    out.flush();
  }

  /// Bytes as they are, and nothing after them.
  public void write(Bytes bytes) {
    PrintWriter out = mixee.commandLine().getOut();
    if (out instanceof OutputWriter binary) {
      binary.write(bytes);
    } else {
      out.print(bytes.toUtf8());
      out.flush();
    }
  }

  /// Says what a change came to. Where that cannot be written, the change is made all the same.
  public void sayDone(String text, Map<String, ?> json) {
    try {
      say(text, json);
    } catch (OutputException lost) {
      throw lost.after(text);
    }
  }

  /// Reports a change and its side effects: the lines that follow the text, or the field
  /// `warnings`.
  public void sayDone(String text, Map<String, ?> json, List<String> warnings) {
    Map<String, Object> fields = new LinkedHashMap<>(json);
    if (!warnings.isEmpty()) {
      fields.put("warnings", warnings);
    }
    sayDone(
        text + warnings.stream().map(each -> "\nwarning: " + each).collect(Collectors.joining()),
        fields);
  }

  /// A line for whoever waits; never part of the answer.
  @Override
  public void progress(String line) {
    endProgress();
    PrintWriter err = mixee.commandLine().getErr();
    err.println(line);
    err.flush();
  }

  /// A question to people, who answer on the same line.
  public void ask(String question) {
    PrintWriter err = mixee.commandLine().getErr();
    err.print(question);
    err.flush();
  }

  /// Like [#progress], but the next one takes its place on a terminal.
  @Override
  public void progressInPlace(String line) {
    if (!Terminal.Stream.ERROR.isTerminal()) {
      progress(line);
      return;
    }
    PrintWriter err = mixee.commandLine().getErr();
    err.print("\r\033[K" + line);
    err.flush();
    open = true;
  }

  /// Leaves the last line that was shown in place.
  @Override
  public void endProgress() {
    if (open) {
      open = false;
      mixee.commandLine().getErr().println();
    }
  }
}
