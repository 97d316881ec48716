package dev.gamut.checker.timeline;

import dev.gamut.base.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;

/// The page that histories are drawn on. It needs nothing but itself.
public final class HtmlTimelinePage {
  private static final String TEMPLATE = "page.html";

  private HtmlTimelinePage() {}

  /// What stands above the drawings.
  ///
  /// @param verdict plain text
  /// @param colour the style class of the verdict
  /// @param summary plain text
  /// @param legend as HTML
  public record Head(String verdict, String colour, String summary, String legend) {}

  /// @param sections as HTML, one a drawing
  public static String of(Head head, CharSequence sections) {
    return template()
        .replace("${verdict}", escape(head.verdict()))
        .replace("${summary}", escape(head.summary()))
        .replace("${class}", head.colour())
        .replace("${legend}", head.legend().strip())
        .replace("${keys}", sections);
  }

  /// Operations in lanes, one a session.
  ///
  /// @param bars as HTML
  public static void lanes(
      StringBuilder out, Collection<String> names, int columns, CharSequence bars) {
    out.append("<div class=\"scroll\"><div class=\"names\">");
    names.forEach(name -> out.append("<div>").append(name).append("</div>"));
    out.append("</div><div class=\"lanes\" style=\"--columns:").append(columns + 1);
    out.append(";--lanes:").append(names.size()).append("\">\n");
    out.append(bars).append("</div></div></section>\n");
  }

  /// An operation from its call to its return, without its session.
  ///
  /// @param style classes
  /// @param text with the session before a colon
  public static String bar(String style, int from, int to, int lane, String title, String text) {
    return Text.format(
        "<div class=\"op %s\" style=\"--f:%d;--t:%d;--l:%d\" title=\"%s\">%s</div>\n",
        style, from, to, lane, escape(title), escape(text.replaceFirst("^\\w+: ", "")));
  }

  private static String template() {
    try (InputStream in = HtmlTimelinePage.class.getResourceAsStream(TEMPLATE)) {
      if (in == null) {
        throw new IllegalStateException(TEMPLATE + " is missing from the program");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Plain text as HTML, also within an attribute.
  public static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
