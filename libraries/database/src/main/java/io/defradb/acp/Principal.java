package io.defradb.acp;

/**
 * The caller on whose behalf a request runs, for access control: a user identified by a DID, an
 * anonymous user, or the node itself.
 *
 * @param did a DID; empty = anonymous, with only the relations that {@code *} has
 * @param isTrusted true for the node itself, which may do everything
 * @param rights what the roles of the caller allow. They are no part of its identity, so {@link
 *     #equals} ignores them
 */
public record Principal(String did, boolean isTrusted, CollectionRights rights) {
  public static final Principal ANONYMOUS = new Principal("");

  /** The node itself, when it replicates or builds an index. */
  public static final Principal NODE = new Principal("", true);

  /** Creates a principal that no roles restrict. */
  public Principal(String did, boolean isTrusted) {
    this(did, isTrusted, CollectionRights.ALL);
  }

  public Principal(String did) {
    this(did, false);
  }

  public boolean isAnonymous() {
    return did.isEmpty();
  }

  public Principal with(CollectionRights other) {
    return new Principal(did, isTrusted, other);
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
}
