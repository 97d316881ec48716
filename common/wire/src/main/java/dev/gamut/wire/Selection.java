package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import dev.gamut.model.Item;
import dev.gamut.model.Projection;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The direction of a scan or query, the items that it returns, and their fields. Immutable.
///
/// A read's *position* separates the keys that it has passed from the remaining ones. Ascending, it
/// is the first remaining key. Descending, it is the exclusive end of the remaining keys.
///
///     descending u8 · (0 | 1 · Filter) · (0 | 1 · FieldPath*) · count u8
///
/// @param filter null for all items. An item with siblings matches if any sibling does
/// @param projection null for whole values
/// @param isCount whether the items are only counted, so that their values are omitted
public record Selection(
    boolean isDescending,
    @Nullable Filter filter,
    @Nullable Projection projection,
    boolean isCount) {
  /// All items, whole and in ascending order. Release 0.5.0 supports no other selection.
  public static final Selection ALL = new Selection(false, null, null, false);

  public Selection {
    Invariant.require(
        !isCount || projection == null,
        "a count returns no items, so it cannot %s",
        "select fields");
  }

  public Selection descending() {
    return new Selection(true, filter, projection, isCount);
  }

  /// Returns this selection with a filter, in addition to any that it has.
  public Selection where(Filter more) {
    Invariant.requireGiven(more, "filter");
    return new Selection(
        isDescending, filter == null ? more : filter.and(more), projection, isCount);
  }

  public Selection select(Projection fields) {
    return new Selection(isDescending, filter, fields, isCount);
  }

  public Selection counting() {
    return new Selection(isDescending, filter, null, true);
  }

  /// Returns the selection of all items, whole and in this selection's direction.
  public Selection directionOnly() {
    return isDescending ? ALL.descending() : ALL;
  }

  /// Returns the part of this selection to which page tokens are bound: the direction and filter.
  /// It is empty for an ascending read without a filter.
  public Bytes tokenScope() {
    if (!isDescending && filter == null) {
      return Bytes.EMPTY;
    }
    ByteWriter out = new ByteWriter().bool(isDescending);
    return out.optional(filter, each -> each.write(out)).take();
  }

  /// Returns the position of a read that continues with `key`.
  public Bytes positionAt(Bytes key) {
    return isDescending ? key.successor() : key;
  }

  /// Returns the position of a read that continues after `key`.
  public Bytes positionAfter(Bytes key) {
    return isDescending ? key : key.successor();
  }

  /// Returns whether a read at `position` has passed `key`.
  public boolean hasPassed(Bytes position, Bytes key) {
    return isDescending ? key.compareTo(position) >= 0 : key.compareTo(position) < 0;
  }

  /// Compares two keys or two positions in the order of the read.
  public int compare(Bytes one, Bytes other) {
    return isDescending ? other.compareTo(one) : one.compareTo(other);
  }

  /// Returns an item as the read returns it, or null if it does not match the filter.
  public @Nullable Item apply(Item item) {
    if (filter != null && !matches(filter, item)) {
      return null;
    }
    if (isCount) {
      return withoutValues(item);
    }
    return projection == null ? item : withValues(item, projection::apply);
  }

  private static boolean matches(Filter filter, Item item) {
    for (Item.Sibling sibling : item.siblings()) {
      if (filter.matches(sibling.value())) {
        return true;
      }
    }
    return false;
  }

  /// Returns an item with empty values. It retains the TTLs. It also retains the versions and the
  /// causal context, because clients compare them between replicas.
  public static Item withoutValues(Item item) {
    return withValues(item, value -> new Value(Value.Kind.BYTES, Bytes.EMPTY, value.ttlMillis()));
  }

  private static Item withValues(Item item, UnaryOperator<Value> form) {
    List<Item.Sibling> siblings = new ArrayList<>(item.siblings().size());
    for (Item.Sibling each : item.siblings()) {
      siblings.add(new Item.Sibling(each.version(), form.apply(each.value()), each.name()));
    }
    return new Item(siblings, item.context());
  }

  /// Writes an operation's number: `plain`, or else `selective` followed by this selection.
  void writeHeader(ByteWriter out, int plain, int selective) {
    if (equals(ALL)) {
      out.u8(plain);
      return;
    }
    out.u8(selective).bool(isDescending).optional(filter, each -> each.write(out));
    out.optional(projection, each -> out.list(each.fields(), field -> field.write(out)));
    out.bool(isCount);
  }

  static Selection read(ByteReader in) throws MalformedException {
    boolean isDescending = in.bool();
    Filter filter = in.bool() ? Filter.read(in) : null;
    List<FieldPath> fields = in.bool() ? in.list(4, FieldPath::read) : null;
    boolean isCount = in.bool();
    return in.valid(
        "selection",
        unused ->
            new Selection(
                isDescending, filter, fields == null ? null : new Projection(fields), isCount));
  }
}
