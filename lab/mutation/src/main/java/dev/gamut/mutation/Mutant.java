package dev.gamut.mutation;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.pitest.mutationtest.engine.MutationDetails;

/// A change to one instruction of a class.
///
/// @param statement the source code from the start of the statement to the end of the mutated line
record Mutant(MutationDetails details, String statement) {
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

  /// Returns PIT's description, without package names.
  String description() {
    return details.getDescription().replaceAll("\\b([a-z]+/)+", "");
  }
}
