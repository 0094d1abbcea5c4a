package io.defradb.http.dispatch;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.error.DefraException;
import io.defradb.http.Credentials;
import io.defradb.http.ErrorResponses;
import io.defradb.http.HttpApi;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.browser.BrowserRequestPolicy;
import io.defradb.http.request.ReceivedRequest;
import io.defradb.identity.UnfitTokenException;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an HTTP request may reach its endpoint, by checking browser origin, bearer token
 * and permission, and holds the authenticated caller or the rejection.
 *
 * @param refusal the response to a rejected request; {@code null} = admitted
 * @param mayChange false for a web page that may only read
 */
record Admission(@Nullable Response refusal, Credentials caller, boolean mayChange) {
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
      return new Admission(null, Credentials.ANONYMOUS, false);
    }
    if (page == BrowserRequestPolicy.Verdict.FOREIGN_SITE) {
      return refused("origin not allowed: see --allowed-origins");
    }
    Credentials caller;
    try {
      caller =
          httpApi.authenticator().authenticate(request.header("Authorization"), request.host());
    } catch (UnfitTokenException unfit) {
      return refused(Response.text(403, "forbidden: " + unfit.explanation() + "\n"));
    } catch (DefraException refused) {
      return refused(Response.text(403, "forbidden\n"));
    }
    if (permission != null) {
      try {
        httpApi.administration().require(caller.principal(), permission);
      } catch (DefraException refused) {
        return refused(ErrorResponses.of(refused, Operation.ErrorForm.CODED));
      }
    }
    return new Admission(null, caller, page == BrowserRequestPolicy.Verdict.ALLOWED);
  }

  Principal principal() {
    return caller.principal();
  }

  private static Admission refused(String text) {
    return refused(Response.error(403, text));
  }

  private static Admission refused(Response response) {
    return new Admission(response, Credentials.ANONYMOUS, false);
  }
}
