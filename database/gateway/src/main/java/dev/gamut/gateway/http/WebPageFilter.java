package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.util.SystemInfo;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import com.linecorp.armeria.server.cors.CorsService;
import dev.gamut.base.Text;
import dev.gamut.gateway.AllowedOrigins;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ReceiptHeader;
import dev.gamut.model.Refusal;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rejects requests that a third party's web page sends through a user's browser, which can reach
/// the node although the page's author cannot. Requests of applications have no `Origin` and are
/// accepted. Other pages may link to the console, which then makes its own requests.
///
/// A page can also make its own host name resolve to `127.0.0.1` (DNS rebinding), so that its
/// requests appear to be same-origin. A node that listens on loopback therefore accepts only host
/// names that a third party cannot control. On other addresses, any host name is accepted.
final class WebPageFilter {
  private static final String ORIGIN = "origin";

  /// The header in which browsers report whether a request is cross-site. Pages cannot set it.
  private static final String SITE = "sec-fetch-site";

  /// Matches IP addresses, and domains that are reserved for one machine or a private network (RFC
  /// 6761).
  private static final Pattern LOCAL_HOST =
      Pattern.compile("[0-9.]+|\\[.*]|(.+\\.)?(localhost|internal)");

  private static final List<HttpMethod> USED =
      List.of(
          HttpMethod.GET,
          HttpMethod.HEAD,
          HttpMethod.POST,
          HttpMethod.PUT,
          HttpMethod.PATCH,
          HttpMethod.DELETE);

  /// The response headers that pages from allowed origins may read.
  private static final List<String> ANSWERED =
      List.of(
          "gamut-unreachable-nodes",
          ReceiptHeader.NAME,
          "etag",
          "retry-after",
          "www-authenticate",
          ReceivedHttpRequest.SESSION,
          ReceivedHttpRequest.CONTEXT,
          ReceivedHttpRequest.EXPIRES,
          ReceivedHttpRequest.IGNORED,
          "grpc-status",
          "grpc-message");

  private final AllowedOrigins allowed;
  private final List<String> hosts;
  private final boolean isLoopback;

  /// Saves matching patterns for each request: most requests specify the same authority.
  private volatile @Nullable String lastOwnAuthority;

  /// @param hosts the host names or addresses of the cluster's nodes
  /// @param address where the HTTP port is bound
  WebPageFilter(AllowedOrigins allowed, List<String> hosts, InetSocketAddress address) {
    this.allowed = allowed;
    this.hosts = hosts.stream().map(host -> host.toLowerCase(Locale.ROOT)).toList();
    // The port cannot be bound to an unresolved host either.
    isLoopback = !address.isUnresolved() && address.getAddress().isLoopbackAddress();
  }

  /// Returns the decorator that applies this filter. It also adds the CORS headers that let pages
  /// from allowed origins read the responses.
  Function<HttpService, HttpService> decorator() {
    if (allowed.origins().isEmpty()) {
      return this::filtered;
    }
    Function<? super HttpService, CorsService> readable =
        CorsService.builder(allowed.origins())
            .allowRequestMethods(USED)
            .allowAllRequestHeaders(true)
            .exposeHeaders(ANSWERED)
            .newDecorator();
    return service -> readable.apply(filtered(service));
  }

  private HttpService filtered(HttpService service) {
    return new SimpleDecoratingHttpService(service) {
      @Override
      public HttpResponse serve(ServiceRequestContext context, HttpRequest request)
          throws Exception {
        String machine = context.config().virtualHost().defaultHostname();
        boolean isLink = ConsoleFiles.isFor(context) && isLink(request.headers());
        String reason = refusal(request.headers(), machine, isLink);
        if (reason == null) {
          return unwrap().serve(context, request);
        }
        return JsonResponses.refusal(request, ApiError.of(Refusal.FOREIGN_PAGE, reason));
      }
    };
  }

  /// Returns whether a request is accepted and its response needs no CORS headers.
  boolean isFromProgram(RequestHeaders headers) {
    return !headers.contains(ORIGIN) && refusal(headers, SystemInfo.hostname(), false) == null;
  }

  /// Returns why a request is rejected, or null if it is accepted.
  ///
  /// @param machine this machine's name, which the server uses as the host if the request specifies
  ///   none
  ///
  /// @param isLink whether a user is following a link to the console
  @Nullable String refusal(RequestHeaders headers, String machine, boolean isLink) {
    String authority = Text.asciiLowerCase(String.valueOf(headers.authority()));
    if (isLoopback && !authority.equals(lastOwnAuthority)) {
      String host = authority.replaceFirst(":[0-9]*$", "").replaceFirst("\\.$", "");
      if (!isOwn(host) && !host.equalsIgnoreCase(machine)) {
        return "this node listens on loopback, and the request is for the host '" + host + "'";
      }
      lastOwnAuthority = authority;
    }
    String origin = headers.get(ORIGIN);
    String site = headers.get(SITE);
    if (origin == null) {
      return "cross-site".equals(site) && !isLink
          ? "the request comes from a web page on another site"
          : null;
    }
    boolean isSame = "same-origin".equals(site) || origin.endsWith("://" + authority);
    return isSame || allowed.has(origin)
        ? null
        : "the request comes from a web page at " + origin + ", which is not an allowed origin";
  }

  /// Returns whether a request is a browser's top-level navigation, as opposed to a request from
  /// within another page.
  private static boolean isLink(RequestHeaders headers) {
    return headers.method() == HttpMethod.GET
        && "navigate".equals(headers.get("sec-fetch-mode"))
        && "document".equals(headers.get("sec-fetch-dest"));
  }

  private boolean isOwn(String host) {
    return LOCAL_HOST.matcher(host).matches() || hosts.contains(host) || allowed.hasHost(host);
  }
}
