package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.RandomSource;
import dev.gamut.fuzz.FuzzTarget;
import dev.gamut.fuzz.JsonSamples;
import dev.gamut.fuzz.ReferenceJson;
import java.util.ArrayList;
import java.util.List;

/// Checks the code that validates, compares, indexes and edits JSON documents, with Jackson as the
/// reference implementation.
public final class JsonTarget implements FuzzTarget {
  private static final List<DocumentChange> CHANGES =
      List.of(
          Change.none().setJson("a.b", "[1]"),
          Change.none().remove("a"),
          Change.none().appendJson("a", "2"),
          Change.none().add("b", 1));

  @Override
  public List<Bytes> seeds(RandomSource random) {
    List<Bytes> seeds = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      String document = JsonSamples.document(random);
      seeds.add(Bytes.utf8(i % 4 == 0 ? document.replace(",", " ,\n\t") : document));
    }
    return seeds;
  }

  @Override
  public List<Bytes> dictionary() {
    return JsonSamples.dictionary();
  }

  @Override
  public boolean check(Bytes input) {
    boolean isValid = JsonSyntax.fault(input) == null;
    ReferenceJson reference = ReferenceJson.parse(input);
    assertEquals(reference != null && !reference.hasLoneSurrogate(), isValid, "validity");
    if (reference == null) {
      return false;
    }
    assertTrue(JsonSyntax.isReadable(input), "readable");
    Bytes rewritten = Bytes.utf8(" " + reference.compact());
    assertTrue(JsonEquivalence.isSame(input, rewritten), "equal to its compact form");
    assertTrue(JsonEquivalence.isSame(input, Bytes.utf8(Json.oneLine(input.toUtf8()))), "one line");
    for (String path : List.of("a", "a.b")) {
      assertEquals(
          DocumentFieldReader.read(rewritten, path), DocumentFieldReader.read(input, path), path);
    }
    for (DocumentChange change : CHANGES) {
      Bytes edited = edit(input, change);
      assertTrue(JsonSyntax.isReadable(edited), "an edited document is JSON");
      assertTrue(
          JsonEquivalence.isSame(edited, edit(rewritten, change)), "edit of the compact form");
    }
    return isValid;
  }

  /// Returns the document itself if the change cannot be applied to it.
  private static Bytes edit(Bytes document, DocumentChange change) {
    DocumentEditor editor = new DocumentEditor(document, Limits.VALUE_SIZE_MAX);
    return editor.apply(change.steps(), 0) instanceof DocumentChange.Changed changed
        ? changed.document().bytes()
        : document;
  }
}
