package io.defradb.acp;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The caller on whose behalf a request runs, for access control: a user identified by a DID, an
 * anonymous user, or the node itself.
 *
 * @param did a DID; empty = anonymous, with only the relations that {@code *} has
 * @param isTrusted true for the node itself, which may do everything
 * @param rights what the roles of the caller allow. They are no part of its identity, so {@link
 *     #equals} ignores them
 * @param token the bearer token that has proved the DID, for access control outside the node;
 *     {@code null} = none. It is neither compared nor shown
 */
@PublicApi
public record Principal(
    String did, boolean isTrusted, CollectionRights rights, @Nullable String token) {
  public static final Principal ANONYMOUS = new Principal("");

  /** The node itself, when it replicates or builds an index. */
  public static final Principal NODE = new Principal("", true);

  /** Creates a principal that no roles restrict. */
  public Principal(String did, boolean isTrusted) {
    this(did, isTrusted, CollectionRights.ALL, null);
  }

  public Principal(String did) {
    this(did, false);
  }

  public boolean isAnonymous() {
    return did.isEmpty();
  }

  public Principal with(CollectionRights other) {
    return new Principal(did, isTrusted, other, token);
  }

  /** Returns the same caller with the token that has proved its DID. */
  public Principal withToken(String proof) {
    return new Principal(did, isTrusted, rights, proof);
  }

  /** Reports a denial to the {@link #rights} if a failure is one. */
  public void noteFailure(DefraException failure) {
    if (failure.code().category() == ErrorCode.Category.FORBIDDEN) {
      rights.noteDenial();
    }
  }

  /** Returns whether reads and writes must be checked against {@link #rights}. */
  public boolean hasRoles() {
    return !CollectionRights.ALL.equals(rights);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Principal that && did.equals(that.did) && isTrusted == that.isTrusted;
  }

  @Override
  public int hashCode() {
    return did.hashCode();
  }

  @Override
  public String toString() {
    return "Principal[did=" + did + ", isTrusted=" + isTrusted + "]";
  }
}
