package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The definition of a secondary index on fields of a table's documents. Immutable.
///
/// A document has one index entry for the values of its fields, or one per element if a field is an
/// array. It has no entry if a field is missing, null or an object.
///
/// @param id an identifier that is never reused, so a re-created index is a different index
/// @param name the name, which follows the rules for table names
/// @param fields the field paths, such as `address.city`, in the order by which entries are sorted
public record IndexSpec(long id, String name, List<String> fields, Scope scope) {

  /// The location of the index entries.
  public enum Scope {
    /// Each partition indexes its own items, so a query reads all partitions.
    LOCAL,
    /// The entries are stored in a separate table, see [GlobalIndex].
    GLOBAL;

    /// Parses `local` or `global`.
    ///
    /// @throws IllegalArgumentException for any other string
    public static Scope parse(String text) {
      for (Scope scope : values()) {
        if (scope.label().equals(text.strip())) {
          return scope;
        }
      }
      throw new IllegalArgumentException("index scope must be local or global, not " + text);
    }

    public String label() {
      return Text.label(this);
    }
  }

  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_-]*");

  public IndexSpec {
    Invariant.requireGiven(name, "name");
    fields = Invariant.requireAllGiven(fields, "fields");
    Invariant.requireGiven(scope, "scope");
    Invariant.require(
        NAME.matcher(name).matches() && name.length() <= Limits.TABLE_NAME_LENGTH_MAX,
        "an index name must have 1 to %d characters from a-z, 0-9, '-' and '_', and start"
            + " with a letter: '%s'",
        Limits.TABLE_NAME_LENGTH_MAX,
        name);
    Invariant.require(
        !fields.isEmpty() && fields.size() <= Limits.INDEX_FIELD_COUNT_MAX,
        "an index must have 1 to %d fields, not %d",
        Limits.INDEX_FIELD_COUNT_MAX,
        fields.size());
    fields.forEach(IndexSpec::requireField);
    Invariant.require(Set.copyOf(fields).size() == fields.size(), "duplicate field in %s", fields);
  }

  /// Checks the path of a field.
  static void requireField(String field) {
    Invariant.requireGiven(field, "field");
    Invariant.require(
        !field.isEmpty()
            && !field.startsWith(".")
            && !field.endsWith(".")
            && !field.contains("..")
            && Bytes.utf8(field).length() <= Limits.KEY_SIZE_MAX,
        "invalid field path '%s': specify a field name, or a dotted path such as address.city",
        field);
  }

  public IndexSpec(long id, String name, List<String> fields) {
    this(id, name, fields, Scope.LOCAL);
  }

  /// Defines a local index that has not been created yet.
  public IndexSpec(String name, List<String> fields) {
    this(0, name, fields);
  }

  /// Defines a global index, which has its own partitions so that a query reads only one. The index
  /// is updated from the table's change feed, which must be enabled ([TableSpec#withChanges]), and
  /// may lag by a few milliseconds. A query in a session waits until the index reflects the
  /// session's writes.
  public static IndexSpec global(String name, String... fields) {
    return local(name, fields).with(Scope.GLOBAL);
  }

  /// Defines a local index, which each partition maintains for its own items.
  public static IndexSpec local(String name, String... fields) {
    return new IndexSpec(name, List.of(fields));
  }

  /// Returns whether both indexes have the same name, fields and scope.
  public boolean isSameAs(IndexSpec other) {
    return name.equals(other.name) && fields.equals(other.fields) && scope == other.scope;
  }

  /// Returns a copy of this definition with the given scope.
  public IndexSpec with(Scope other) {
    return new IndexSpec(id, name, fields, other);
  }

  /// Returns the distinct index entries of a value, in order. See [IndexValues].
  public Set<Bytes> entriesOf(Value value) {
    return IndexValues.combine(IndexValues.ofFields(fields, value));
  }

  /// Returns the index entries of all siblings of an item.
  public Set<Bytes> entriesOf(Item item) {
    if (item.siblings().size() == 1) {
      return entriesOf(item.siblings().getFirst().value());
    }
    Set<Bytes> entries = new TreeSet<>();
    item.siblings().forEach(sibling -> entries.addAll(entriesOf(sibling.value())));
    return entries;
  }

  /// Serializes this definition as `id varint · name · count varint · fields`. The reader must know
  /// the scope.
  public void write(ByteWriter out) {
    out.varint(id).text(name).list(fields, out::text);
  }

  public static IndexSpec read(ByteReader in) throws MalformedException {
    return in.valid(
        "an index",
        each -> new IndexSpec(each.varint(), each.text(), each.list(1, ByteReader::text)));
  }
}
