package io.defradb.http;

import io.defradb.acp.Principal;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The authenticated caller of an HTTP request.
 *
 * @param validFor the time until the caller's token expires; {@code null} = never
 * @param login the kind of login, as the audit log shows it; empty = none
 * @param isCurrent returns whether the login still holds with the same rights
 * @param isUnrevoked returns whether the login has at least these rights; equal for requests with
 *     equal rights
 */
public record Credentials(
    Principal principal,
    @Nullable Duration validFor,
    String login,
    BooleanSupplier isCurrent,
    BooleanSupplier isUnrevoked) {
  /** The kinds of login with a secret that the node or its provider has issued. */
  public static final String API_KEY = "api-key";

  public static final String OIDC = "oidc";

  public static final Credentials ANONYMOUS =
      new Credentials(Principal.ANONYMOUS, null, "", () -> true);

  /** Creates the credentials of a token that an identity has signed. */
  public Credentials(Principal principal, @Nullable Duration validFor) {
    this(principal, validFor, "token", () -> true);
  }

  /** Creates credentials whose rights cannot grow. */
  public Credentials(
      Principal principal, @Nullable Duration validFor, String login, BooleanSupplier isCurrent) {
    this(principal, validFor, login, isCurrent, isCurrent);
  }

  /** Returns whether the caller has shown a secret that a stranger cannot create. */
  public boolean hasIssuedSecret() {
    return login.equals(API_KEY) || login.equals(OIDC);
  }

  public Credentials with(Principal other) {
    return new Credentials(other, validFor, login, isCurrent, isUnrevoked);
  }
}
