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

/// The condition of a write, from the headers `If-Match`, `If-None-Match` and `Gamut-Context`.
///
/// A write can have only one condition, but a header can list several versions. The write is first
/// sent with a condition for one of them. If that fails, the item's actual version shows whether to
/// retry with another condition.
///
/// @param first the condition of the first try
/// @param allows whether the headers permit replacing a version, where [Version#NONE] means a
///   missing item; null if `first` expresses the headers completely
record HttpWritePrecondition(Condition first, @Nullable Predicate<Version> allows) {
  static final String MATCH = "if-match";
  static final String NONE_MATCH = "if-none-match";

  /// A version that no item can have, because its timestamp is in 1970.
  private static final Version OF_NO_ITEM = new Version(new HybridTime(1), new Dot(1, 1));

  private static HttpWritePrecondition of(Condition condition) {
    return new HttpWritePrecondition(condition, null);
  }

  static HttpWritePrecondition of(ReceivedHttpRequest exchange) {
    EntityTags match = tags(exchange, MATCH);
    EntityTags noneMatch = tags(exchange, NONE_MATCH);
    String context = exchange.header(ReceivedHttpRequest.CONTEXT);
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
        : new HttpWritePrecondition(
            new Condition.Absent(), current -> !noneMatch.hasWeakly(current.token()));
  }

  /// Parses the entity tags of a conditional header, or returns null if it is absent. A malformed
  /// header is rejected, because ignoring it would make the write unconditional.
  private static @Nullable EntityTags tags(ReceivedHttpRequest exchange, String name) {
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

  private static HttpWritePrecondition oneOf(EntityTags tags) {
    Version first = OF_NO_ITEM;
    for (EntityTags.Tag tag : tags.tags()) {
      Version version = tag.isWeak() ? null : version(tag.opaque());
      first = version == null ? first : version;
    }
    Condition condition = new Condition.VersionIs(first);
    return tags.tags().size() == 1
        ? of(condition)
        : new HttpWritePrecondition(
            condition,
            current -> !current.equals(Version.NONE) && tags.hasStrongly(current.token()));
  }

  /// Parses an entity tag as a version. Returns null for a tag that Gamut did not issue, which
  /// matches no item.
  private static @Nullable Version version(String opaque) {
    try {
      return Version.parse(opaque);
    } catch (MalformedException _) {
      return null;
    }
  }

  /// Returns the condition with which to retry a write after `tried` has failed on an item with
  /// version `current`, or null if the headers do not permit the write.
  @Nullable Condition after(Condition tried, Version current) {
    if (allows == null || !allows.test(current)) {
      return null;
    }
    Condition next =
        current.equals(Version.NONE) ? new Condition.Absent() : new Condition.VersionIs(current);
    // Of several concurrent values none is the version.
    return next.equals(tried) ? null : next;
  }

  /// The value of an `If-Match` or `If-None-Match` header (RFC 9110 §13.1.1, §13.1.2): `*`, or a
  /// list of entity tags (§8.8.3). Each tag is quoted, and can be weak: `W/"…"`.
  ///
  /// @param isAny whether the value is `*`
  record EntityTags(boolean isAny, List<Tag> tags) {
    /// Matches one element of a comma-separated list of entity tags. A quoted tag can contain
    /// commas. Unquoted tags are not standard, but are accepted for compatibility with earlier
    /// releases.
    private static final Pattern ELEMENT =
        Pattern.compile("[ \\t]*(?:(W/)?\"([^\"\\s]*)\"|([^\",\\s]+))?[ \\t]*(?:,|$)");

    /// An entity tag, which identifies a version of a resource.
    ///
    /// @param isQuoted whether it was in double quotes, as the standard requires
    record Tag(boolean isWeak, String opaque, boolean isQuoted) {}

    /// Parses a header value, or returns null if it is neither `*` nor a list of entity tags.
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

    /// Returns whether any tag, weak or strong, matches `opaque`. This is the comparison for
    /// `If-None-Match` (RFC 9110 §8.8.3.2).
    boolean hasWeakly(String opaque) {
      return isAny || tags.stream().anyMatch(tag -> tag.opaque().equals(opaque));
    }

    /// Returns whether any strong tag matches `opaque`. This is the comparison for `If-Match`.
    boolean hasStrongly(String opaque) {
      return isAny || tags.stream().anyMatch(tag -> !tag.isWeak() && tag.opaque().equals(opaque));
    }
  }
}
