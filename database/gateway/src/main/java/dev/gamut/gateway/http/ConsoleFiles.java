package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.encoding.EncodingService;
import dev.gamut.base.Text;
import dev.gamut.gateway.http.HttpWritePrecondition.EntityTags;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The web console's files, at `/console/`. They hold no data of the cluster and are for everybody:
/// the pages ask `/v1` for it, with the token of their user.
///
/// The files are resources, among which the build copies `docs/` to `manual/`. Each is kept in
/// memory after its first request.
public final class ConsoleFiles implements HttpService {
  private static final String ROOT = "/console";
  private static final String FOLDER = "/dev/gamut/gateway/console/";
  private static final String FIRST = "index.html";

  /// At most one directory deep, except in the manual, and never `..`.
  private static final Pattern NAME =
      Pattern.compile(
          "(?:manual/(?:[\\w-]+/){0,4}|[\\w-]+/)?[\\w-]+(?:\\.[\\w-]+){0,4}"
              + "\\.(html|css|js|svg|png|md)");

  private static final Map<String, MediaType> TYPES =
      Map.of(
          "html",
          MediaType.HTML_UTF_8,
          "css",
          MediaType.CSS_UTF_8,
          "js",
          MediaType.create("text", "javascript").withCharset(StandardCharsets.UTF_8),
          "svg",
          MediaType.SVG_UTF_8,
          "png",
          MediaType.PNG,
          "md",
          MediaType.create("text", "markdown").withCharset(StandardCharsets.UTF_8));

  /// Nothing of another site runs in the pages, and no other site shows them in a frame: they show
  /// data of users, and hold a token. Charts and messages set styles of their own.
  private static final HttpHeaders GUARDS =
      HttpHeaders.builder()
          .set(
              HttpHeaderNames.CONTENT_SECURITY_POLICY,
              "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src"
                  + " 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none';"
                  + " frame-ancestors 'none'")
          .set(HttpHeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff")
          .set(HttpHeaderNames.REFERRER_POLICY, "no-referrer")
          .set(HttpHeaderNames.CROSS_ORIGIN_OPENER_POLICY, "same-origin")
          .build();

  private final Map<String, Page> pages = new ConcurrentHashMap<>();

  private ConsoleFiles() {}

  /// @param tag by which browsers know that they have this content
  private record Page(MediaType type, String tag, HttpData content) {}

  /// Adds `/console`, which leads to `/console/`, and all below it.
  public static void install(ServerBuilder server) {
    server
        .route()
        .methods(HttpMethod.GET, HttpMethod.HEAD)
        .path(ROOT)
        .pathPrefix(ROOT + "/")
        .decorator(EncodingService.newDecorator())
        .build(new ConsoleFiles());
  }

  /// Whether the request was routed to the console. Its path alone may mislead.
  static boolean isFor(ServiceRequestContext context) {
    return context.config().service().as(ConsoleFiles.class) != null;
  }

  @Override
  public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
    String path = context.path();
    if (path.equals(ROOT)) {
      return HttpResponse.of(
          headers(HttpStatus.TEMPORARY_REDIRECT).set(HttpHeaderNames.LOCATION, ROOT + "/").build());
    }
    String name = path.substring(ROOT.length() + 1);
    Page page = page(name.isEmpty() ? FIRST : name);
    if (page == null) {
      return HttpResponse.of(
          headers(HttpStatus.NOT_FOUND).contentType(MediaType.PLAIN_TEXT_UTF_8).build(),
          HttpData.ofUtf8("Console file not found.\n"));
    }
    String known = String.join(", ", request.headers().getAll(HttpHeaderNames.IF_NONE_MATCH));
    EntityTags tags = EntityTags.parse(known);
    boolean isKnown = tags != null && tags.hasWeakly(page.tag());
    // Weak, since the same content is also sent packed.
    ResponseHeadersBuilder headers =
        headers(isKnown ? HttpStatus.NOT_MODIFIED : HttpStatus.OK)
            .set(HttpHeaderNames.ETAG, "W/\"" + page.tag() + '"');
    return isKnown
        ? HttpResponse.of(headers.build())
        : HttpResponse.of(headers.contentType(page.type()).build(), page.content());
  }

  private static ResponseHeadersBuilder headers(HttpStatus status) {
    return ResponseHeaders.builder(status)
        .set(GUARDS)
        .set(HttpHeaderNames.CACHE_CONTROL, "no-cache");
  }

  private @Nullable Page page(String name) {
    Page known = pages.get(name);
    Matcher matcher = NAME.matcher(name);
    if (known != null || !matcher.matches()) {
      return known;
    }
    try (InputStream file = ConsoleFiles.class.getResourceAsStream(FOLDER + name)) {
      if (file == null) {
        return null;
      }
      byte[] content = file.readAllBytes();
      MediaType type = Objects.requireNonNull(TYPES.get(matcher.group(1)));
      Page page = new Page(type, tag(content), HttpData.wrap(content));
      pages.put(name, page);
      return page;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String tag(byte[] content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content);
    return Text.format("%x-%08x", content.length, checksum.getValue());
  }
}
