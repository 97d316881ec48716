package dev.gamut.mutation;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.pitest.mutationtest.engine.MutationDetails;

/// A change to one instruction of a class.
///
/// @param statement the source code from the start of the statement to the end of the mutated line
/// @param alternatives the line's mutations with the same description, including this one
record Mutant(MutationDetails details, String statement, List<MutationDetails> alternatives) {
  /// Returns an identifier that stays the same when the statement moves within its file. Mutants of
  /// the same kind on one line share it, so only one of them is ever used.
  String id() {
    String identity = details.getFilename() + details.getMutator() + statement.replace(" ", "");
    return UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8))
        .toString()
        .substring(0, 8);
  }

  String className() {
    return details.getClassName().asInternalName();
  }

  String location() {
    return details.getFilename() + ":" + details.getLineNumber();
  }

  /// Returns PIT's description, without package names. If it is ambiguous, it ends with the
  /// position of the instruction in bytecode order.
  String description() {
    String text = details.getDescription().replaceAll("\\b([a-z]+/)+", "");
    return alternatives.size() == 1
        ? text
        : text + ", " + (alternatives.indexOf(details) + 1) + " of " + alternatives.size();
  }
}
