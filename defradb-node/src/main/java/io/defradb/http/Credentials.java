package io.defradb.http;

import io.defradb.acp.Principal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The authenticated caller of an HTTP request.
 *
 * @param validFor the time until the caller's token expires; {@code null} = never
 */
public record Credentials(Principal principal, @Nullable Duration validFor) {
  public static final Credentials ANONYMOUS = new Credentials(Principal.ANONYMOUS, null);
}
