package io.defradb.db;

import io.defradb.crdt.Delta;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a commit received from another node may be applied to a document that is under
 * access control. Not thread-safe.
 */
public interface CommitAuthorizer {
  /**
   * Returns whether the commit may be applied.
   *
   * @param owner the commit's collection, which has a policy
   * @param signer returns the signer's DID, or {@code null} for an unsigned commit; verifies the
   *     signature, so call it only if the decision depends on it
   */
  boolean admits(
      CollectionVersion owner, Delta.Composite commit, Supplier<@Nullable String> signer);

  /**
   * Returns whether an admitted commit may change a protected field.
   *
   * @param field has a policy, or a sealed value although this node knows no policy of it
   * @param signer a DID; {@code null} for an unsigned commit
   */
  default boolean admitsField(
      CollectionVersion owner, DocId docId, String field, @Nullable String signer) {
    return false;
  }

  /**
   * Returns whether this node signed a commit. The node signs a commit only on top of commits that
   * it has accepted.
   */
  boolean isOwn(@Nullable String signer);
}
