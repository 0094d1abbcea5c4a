package io.defradb.fleet;

import io.defradb.api.PublicApi;

/**
 * A member whose undelivered writes an operation can keep from their destination.
 *
 * @param isKnown whether the hub knows that such writes exist; false if it cannot rule them out
 * @param documents the number of documents in the member's last report; 0 if it is unknown
 * @param message sentences for the operator, which begin with the member's name
 */
@PublicApi
public record Stranding(String member, boolean isKnown, long documents, String message) {}
