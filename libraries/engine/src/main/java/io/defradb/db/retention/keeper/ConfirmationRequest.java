package io.defradb.db.retention.keeper;

import java.util.List;

/**
 * Asks a keeper for the documents that it has.
 *
 * @param connector the source connector that must have delivered them; empty = that of the keeper's
 *     own policy
 * @param isPreview whether nothing is removed afterwards, so that the keeper promises nothing
 */
public record ConfirmationRequest(
    String collectionId, String connector, boolean isPreview, List<Claim> claims) {
  /** The greatest number of claims. */
  public static final int CLAIMS_MAX = 2_048;
}
