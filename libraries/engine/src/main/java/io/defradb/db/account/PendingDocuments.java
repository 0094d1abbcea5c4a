package io.defradb.db.account;

import io.defradb.api.PublicApi;
import io.defradb.document.DocId;

/**
 * The documents of one collection whose changes are pending.
 *
 * @param collection its name
 * @param sample the last of them that was found, which is usually among the last to be delivered
 */
@PublicApi
public record PendingDocuments(String collection, long count, DocId sample) {}
