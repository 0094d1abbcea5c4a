package io.defradb.http;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.error.DefraException;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an HTTP request may reach its endpoint, by checking browser origin, bearer token
 * and permission, and holds the authenticated caller or the rejection.
 *
 * @param refusal the response to a rejected request; {@code null} = admitted
 * @param mayChange false for a web page that may only read
 */
record Admission(@Nullable Response refusal, Principal principal, boolean mayChange) {
  /**
   * Checks a request. Without an {@code operation}, below the API, it only authenticates.
   *
   * @param isProbe for monitoring programs, some of which identify themselves as browsers
   */
  static Admission of(
      ReceivedRequest request,
      BrowserRequestPolicy pages,
      HttpApi httpApi,
      @Nullable Operation operation,
      boolean isProbe) {
    BrowserRequestPolicy.Verdict page = pages.of(request);
    boolean isOpenProbe = isProbe && operation != null && operation.permission() == null;
    if (page == BrowserRequestPolicy.Verdict.FOREIGN_HOST && !isOpenProbe) {
      return refused(
          "host name not allowed for browsers: " + request.host() + ": see --allowed-hosts");
    }
    Permission permission = operation == null ? null : operation.permission();
    if (!request.isApi() && permission == null) {
      return new Admission(null, Principal.ANONYMOUS, false);
    }
    if (page == BrowserRequestPolicy.Verdict.FOREIGN_SITE) {
      return refused("origin not allowed: see --allowed-origins");
    }
    Principal principal;
    try {
      principal =
          httpApi.authenticator().authenticate(request.header("Authorization"), request.host());
    } catch (DefraException refused) {
      return refused(Response.text(403, "forbidden\n"));
    }
    if (permission != null) {
      try {
        httpApi.administration().require(principal, permission);
      } catch (DefraException refused) {
        return refused(ErrorResponses.of(refused, Operation.ErrorForm.CODED));
      }
    }
    return new Admission(null, principal, page == BrowserRequestPolicy.Verdict.ALLOWED);
  }

  private static Admission refused(String text) {
    return refused(Response.error(403, text));
  }

  private static Admission refused(Response response) {
    return new Admission(response, Principal.ANONYMOUS, false);
  }
}
