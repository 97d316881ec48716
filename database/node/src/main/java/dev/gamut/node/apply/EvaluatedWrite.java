package dev.gamut.node.apply;

import dev.gamut.base.Invariant;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.Value;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.Operation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of evaluating a write in a partition with totally ordered writes. It depends only on
/// the write and on the key's current item.
///
/// @param isStored whether the key's stored item changes
/// @param next the new item, or null if it is deleted
public record EvaluatedWrite(Outcome outcome, boolean isStored, @Nullable Item next) {
  /// Returns whether a write's result depends on the current item. If not, the item need not be
  /// read.
  public static boolean dependsOnItem(Operation.Write write) {
    return write.derivesValue()
        || write instanceof ExtendedWrite
        || !(write.condition().ofItem() instanceof Condition.Always);
  }

  /// Evaluates a write.
  ///
  /// @param stored the key's stored item, or null
  /// @param readMillis an item that has expired by this time counts as absent
  /// @param version the version of the write
  /// @param comparesJson whether an expected document is compared as JSON, and not by its bytes
  public static EvaluatedWrite of(
      Operation.Write write,
      @Nullable Item stored,
      long readMillis,
      Version version,
      boolean comparesJson) {
    Item current = unexpired(stored, readMillis);
    boolean isExpired = stored != null && current == null;
    if (!isSatisfied(write.condition().ofItem(), current, comparesJson)) {
      return new EvaluatedWrite(new Outcome.Rejected(versionOf(current)), isExpired, null);
    }
    return switch (write) {
      case ExtendedWrite extended -> {
        Filter fields = extended.fields();
        if (fields != null && (current == null || !fields.matches(current.single().value()))) {
          yield impossible(ExtendedWrite.UNMET, current, isExpired);
        }
        EvaluatedWrite plain = of(extended.plain(), stored, readMillis, version, comparesJson);
        String fault =
            plain.outcome.written() == null
                ? null
                : sizeFault(plain.returnedBy(write, stored, readMillis));
        yield fault == null ? plain : impossible(fault, current, isExpired);
      }
      case Operation.Put put ->
          applied(version, Item.of(version, put.valueAt(version.time().millis())));
      case Operation.Delete _ -> applied(version, null);
      case Operation.Update update -> {
        Item.Sibling before = current == null ? null : current.single();
        yield switch (update.change().apply(before, version.time().millis(), update.sizeMax())) {
          case DocumentChange.Changed(Value document, List<String> numbers) ->
              new EvaluatedWrite(
                  new Outcome.Changed(version, numbers), true, Item.of(version, document));
          case DocumentChange.Impossible(String reason) -> impossible(reason, current, isExpired);
        };
      }
    };
  }

  /// Returns the item that the evaluated write returns if it is applied, or null for none.
  public @Nullable Item returnedBy(Operation.Write write, @Nullable Item stored, long readMillis) {
    return switch (ExtendedWrite.returningOf(write)) {
      case NOTHING -> null;
      case OLD -> unexpired(stored, readMillis);
      case NEW -> next;
    };
  }

  private static @Nullable Item unexpired(@Nullable Item stored, long readMillis) {
    return stored == null || stored.deadlineMillis() <= readMillis ? null : stored;
  }

  private static @Nullable String sizeFault(@Nullable Item returned) {
    int size = returned == null ? 0 : returned.single().value().bytes().length();
    return size <= Limits.RETURNED_VALUE_SIZE_MAX
        ? null
        : ExtendedWrite.TOO_LARGE + size + " bytes; the limit is " + Limits.RETURNED_VALUE_SIZE_MAX;
  }

  private static EvaluatedWrite impossible(
      String reason, @Nullable Item current, boolean isExpired) {
    return new EvaluatedWrite(new Outcome.Impossible(versionOf(current), reason), isExpired, null);
  }

  /// Returns the item whose expiration time the written item must have, whenever it is stored.
  /// Returns null if the TTL counts from the time at which it is stored.
  ///
  /// @param current the item before the write, or null
  /// @param next the item after the write, or null
  static @Nullable Item expirySource(
      Operation.Write write, @Nullable Item current, @Nullable Item next) {
    return switch (write) {
      case ExtendedWrite extended -> expirySource(extended.plain(), current, next);
      case Operation.Put put -> put.expiresAtMillis() > 0 ? next : null;
      case Operation.Delete _ -> null;
      case Operation.Update update -> update.change().ttlMillis() == 0 ? current : null;
    };
  }

  private static EvaluatedWrite applied(Version version, @Nullable Item next) {
    return new EvaluatedWrite(new Outcome.Applied(version), true, next);
  }

  private static Version versionOf(@Nullable Item current) {
    return current == null ? Version.NONE : current.single().version();
  }

  /// Returns whether an item, which is null if absent, satisfies a condition.
  static boolean isSatisfied(Condition condition, @Nullable Item current, boolean comparesJson) {
    return switch (condition) {
      case Condition.Always() -> true;
      case Condition.Seen(var context) ->
          current == null || context.seen().covers(current.single().dot());
      case Condition.Absent() -> current == null;
      case Condition.Present() -> current != null;
      case Condition.VersionIs(var version) ->
          current != null && current.single().version().equals(version);
      case Condition.ValueIs(var value) when comparesJson ->
          current != null && current.single().value().isSameAs(value);
      case Condition.ValueIs(var value) ->
          current != null && current.single().value().equals(value);
      case Condition.Fenced _ -> throw Invariant.unreachable("a fence is no condition of an item");
    };
  }
}
