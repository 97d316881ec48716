package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.gateway.ApiError;
import dev.gamut.model.Refusal;
import java.util.function.BooleanSupplier;

/// Rejects everything but health checks on a node that was declared lost, because its users and
/// tables are outdated. It also ends the connection, so that a load balancer can choose another
/// node. Thread-safe.
final class LostNodeFilter implements DecoratingHttpServiceFunction {
  static final ApiError ERROR =
      ApiError.of(Refusal.UNAVAILABLE, "this node was declared lost: use another node");

  private final BooleanSupplier isLost;

  LostNodeFilter(BooleanSupplier isLost) {
    this.isLost = isLost;
  }

  boolean isLost() {
    return isLost.getAsBoolean();
  }

  @Override
  public HttpResponse serve(HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    if (!isLost() || SignIn.isForAll(context.path())) {
      return service.serve(context, request);
    }
    var _ = context.initiateConnectionShutdown();
    return JsonResponses.refusal(request, ERROR);
  }
}
