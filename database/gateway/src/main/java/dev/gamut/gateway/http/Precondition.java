package dev.gamut.gateway.http;

import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ApiFormats;
import dev.gamut.model.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The condition that the headers `If-Match`, `If-None-Match` and `Gamut-Context` of a write set
/// for the item.
///
/// A write has one condition, and a header may name several versions. So the first condition stands
/// for one of them; when it does not hold, the version that was found says whether another one
/// would.
///
/// @param first what the write is sent with
/// @param allows whether the header lets a write replace this version, or nothing when it is
///   [Version#NONE]; null when the first condition says it all
record Precondition(Condition first, @Nullable Predicate<Version> allows) {
  static final String MATCH = "if-match";
  static final String NONE_MATCH = "if-none-match";

  /// No item has it: there was no write in 1970.
  private static final Version OF_NO_ITEM = new Version(new HybridTime(1), new Dot(1, 1));

  private static Precondition of(Condition condition) {
    return new Precondition(condition, null);
  }

  static Precondition of(Exchange exchange) {
    EntityTags match = tags(exchange, MATCH);
    EntityTags noneMatch = tags(exchange, NONE_MATCH);
    String context = exchange.header(Exchange.CONTEXT);
    int given = (match == null ? 0 : 1) + (noneMatch == null ? 0 : 1) + (context == null ? 0 : 1);
    if (given > 1) {
      throw ApiException.invalid("specify only one of If-Match, If-None-Match and Gamut-Context");
    }
    if (context != null) {
      return of(ApiFormats.seen(context));
    }
    if (match != null) {
      return match.isAny() ? of(new Condition.Present()) : oneOf(match);
    }
    if (noneMatch == null) {
      return of(new Condition.Always());
    }
    return noneMatch.isAny()
        ? of(new Condition.Absent())
        : new Precondition(
            new Condition.Absent(), current -> !noneMatch.hasWeakly(current.token()));
  }

  /// A condition that cannot be read must not become a write without one.
  private static @Nullable EntityTags tags(Exchange exchange, String name) {
    String field = exchange.list(name);
    if (field == null) {
      return null;
    }
    EntityTags tags = EntityTags.parse(field);
    if (tags == null) {
      throw ApiException.invalid(
          Text.format(
              "%s is '%s', but must be * or versions in double quotes, as in an ETag",
              name, field));
    }
    for (EntityTags.Tag tag : tags.tags()) {
      if (!tag.isQuoted()) {
        ApiFormats.version(tag.opaque());
      }
    }
    return tags;
  }

  private static Precondition oneOf(EntityTags tags) {
    Version first = OF_NO_ITEM;
    for (EntityTags.Tag tag : tags.tags()) {
      Version version = tag.isWeak() ? null : version(tag.opaque());
      first = version == null ? first : version;
    }
    Condition condition = new Condition.VersionIs(first);
    return tags.tags().size() == 1
        ? of(condition)
        : new Precondition(
            condition,
            current -> !current.equals(Version.NONE) && tags.hasStrongly(current.token()));
  }

  /// Null for the tag of somebody else, which no item has.
  private static @Nullable Version version(String opaque) {
    try {
      return Version.parse(opaque);
    } catch (MalformedException _) {
      return null;
    }
  }

  /// What to try after a condition did not hold; null when the header does not allow the write.
  @Nullable Condition after(Condition tried, Version current) {
    if (allows == null || !allows.test(current)) {
      return null;
    }
    Condition next =
        current.equals(Version.NONE) ? new Condition.Absent() : new Condition.VersionIs(current);
    // Of several concurrent values none is the version.
    return next.equals(tried) ? null : next;
  }

  /// The versions that `If-Match` and `If-None-Match` name (RFC 9110 §13.1.1, §13.1.2): `*`, or a
  /// list of entity tags (§8.8.3), each of them quoted and perhaps weak: `W/"…"`.
  ///
  /// @param isAny for `*`
  record EntityTags(boolean isAny, List<Tag> tags) {
    /// An entity tag between commas, which it may have within. Tags without quotes are no tags, but
    /// earlier releases took them.
    private static final Pattern ELEMENT =
        Pattern.compile("[ \\t]*(?:(W/)?\"([^\"\\s]*)\"|([^\",\\s]+))?[ \\t]*(?:,|$)");

    /// A version of a representation.
    ///
    /// @param isQuoted whether it was written as an entity tag is
    record Tag(boolean isWeak, String opaque, boolean isQuoted) {}

    /// Null for what is no such list.
    static @Nullable EntityTags parse(String field) {
      if (field.strip().equals("*")) {
        return new EntityTags(true, List.of());
      }
      List<Tag> tags = new ArrayList<>();
      Matcher element = ELEMENT.matcher(field);
      int at = 0;
      while (at < field.length()) {
        if (!element.find(at) || element.start() != at) {
          return null;
        }
        String quoted = element.group(2);
        String bare = element.group(3);
        if (quoted != null) {
          tags.add(new Tag(element.group(1) != null, quoted, true));
        } else if (bare != null) {
          tags.add(new Tag(false, bare, false));
        }
        at = element.end();
      }
      return tags.isEmpty() ? null : new EntityTags(false, tags);
    }

    /// Whether one of them is this, weak or not, as `If-None-Match` compares (§8.8.3.2).
    boolean hasWeakly(String opaque) {
      return isAny || tags.stream().anyMatch(tag -> tag.opaque().equals(opaque));
    }

    /// Whether one of them is this and not weak, as `If-Match` compares.
    boolean hasStrongly(String opaque) {
      return isAny || tags.stream().anyMatch(tag -> !tag.isWeak() && tag.opaque().equals(opaque));
    }
  }
}
