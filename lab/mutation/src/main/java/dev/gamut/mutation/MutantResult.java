package dev.gamut.mutation;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The classification of one mutant, and the evidence for it.
record MutantResult(
    Verdict verdict,
    String id,
    String location,
    String mutation,
    String statement,
    String evidence) {
  /// Whether the mutant was detected, or why it survived.
  enum Verdict {
    /// A seed fails with the mutant, and passes without it.
    DETECTED,
    /// No seed executes the mutated line, or none does so in a state in which the change matters.
    NOT_REACHED,
    /// The mutant changes a run, but no check fails.
    NOT_CHECKED,
    /// The mutated line is executed, but changes no run. It counts as missed until it is reviewed.
    POSSIBLY_EQUIVALENT,
    /// A review has found that the mutant cannot cause incorrect behavior.
    EQUIVALENT
  }

  MutantResult(Mutant mutant, Verdict verdict, String evidence) {
    this(
        verdict,
        mutant.id(),
        mutant.location(),
        mutant.description(),
        mutant.statement(),
        evidence);
  }

  /// Parses a line that [#toLine] returned.
  static MutantResult parse(String line) {
    String[] fields = line.split("\t", -1);
    List<String> verdicts = Stream.of(Verdict.values()).map(Text::label).toList();
    if (fields.length != 6 || !verdicts.contains(fields[0])) {
      throw new IllegalArgumentException(
          "expected six tab-separated fields, starting with one of " + verdicts);
    }
    Verdict verdict = Verdict.values()[verdicts.indexOf(fields[0])];
    return new MutantResult(verdict, fields[1], fields[2], fields[3], fields[4], fields[5]);
  }

  String toLine() {
    return Stream.of(Text.label(verdict), id, location, mutation, statement, evidence)
        .map(field -> field.replaceAll("\\p{Cntrl}", " "))
        .collect(Collectors.joining("\t"));
  }

  String text() {
    return Text.format("%s: %s, %s (%s)", Text.label(verdict), location, mutation, evidence);
  }

  Map<String, Object> fields() {
    return JsonFields.of(
        "verdict",
        Text.label(verdict),
        "id",
        id,
        "location",
        location,
        "mutation",
        mutation,
        "statement",
        statement,
        "evidence",
        evidence);
  }
}
