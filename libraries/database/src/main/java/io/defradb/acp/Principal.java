package io.defradb.acp;

/**
 * The caller on whose behalf a request runs, for access control: a user identified by a DID, an
 * anonymous user, or the node itself.
 *
 * @param did a DID; empty = anonymous, with only the relations that {@code *} has
 * @param isTrusted true for the node itself, which may do everything
 */
public record Principal(String did, boolean isTrusted) {
  public static final Principal ANONYMOUS = new Principal("");

  /** The node itself, when it replicates or builds an index. */
  public static final Principal NODE = new Principal("", true);

  public Principal(String did) {
    this(did, false);
  }

  public boolean isAnonymous() {
    return did.isEmpty();
  }
}
