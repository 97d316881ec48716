package dev.gamut.node.request;

import dev.gamut.model.Catalog;
import dev.gamut.model.NameGeneration;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;

/// Restricts the catalog that a caller receives to the tables that it may read. The privileges come
/// from the same catalog version, so a given version always looks the same to a user, who can cache
/// it.
public final class VisibleCatalog {
  private VisibleCatalog() {}

  /// Returns the response to a request for the catalog.
  ///
  /// @param knownVersion the version that the caller has; 0 or less for none
  public static Result.CatalogResult answer(Catalog catalog, Request request, long knownVersion) {
    if (knownVersion > 0 && catalog.version() == knownVersion) {
      return Result.CatalogResult.of(catalog, knownVersion);
    }
    String principal = request.envelope().principal();
    Catalog marked = NameGeneration.forClients(catalog.readableIn(request.envelope().use()));
    return Result.CatalogResult.of(
        RequestAuthorizer.isTrusted(principal)
            ? marked
            : marked.shownTo(catalog.users().get(principal)),
        knownVersion);
  }
}
