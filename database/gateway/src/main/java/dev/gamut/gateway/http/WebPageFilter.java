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
/// A page can also have its own host name lead to `127.0.0.1` (DNS rebinding), and then it is no
/// foreign page any more. So a node on loopback answers only to names that nobody can have in the
/// public DNS. Beyond loopback any name may be right.
final class WebPageFilter {
  private static final String ORIGIN = "origin";

  /// What browsers say of where a request comes from. Pages cannot set it.
  private static final String SITE = "sec-fetch-site";

  /// IP addresses, and the domains that are for one machine or network (RFC 6761).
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

  /// Headers of answers.
  private static final List<String> ANSWERED =
      List.of(
          "gamut-unreachable-nodes",
          ReceiptHeader.NAME,
          "etag",
          "retry-after",
          "www-authenticate",
          Exchange.SESSION,
          Exchange.CONTEXT,
          Exchange.EXPIRES,
          Exchange.IGNORED,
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

  /// Pages that are allowed also hear from the node that they may read its answers.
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

  /// Why a request is refused; null when it is not.
  ///
  /// @param machine its name, which the server takes for the host when none is named
  /// @param isLink whether a user follows a link to the console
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

  /// Whether the answer is to be a page of its own, not one within another page.
  private static boolean isLink(RequestHeaders headers) {
    return headers.method() == HttpMethod.GET
        && "navigate".equals(headers.get("sec-fetch-mode"))
        && "document".equals(headers.get("sec-fetch-dest"));
  }

  private boolean isOwn(String host) {
    return LOCAL_HOST.matcher(host).matches() || hosts.contains(host) || allowed.hasHost(host);
  }
}
