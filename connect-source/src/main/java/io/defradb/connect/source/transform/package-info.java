/**
 * Kafka Connect transforms (SMTs) for the records of the DefraDB source connector. Any connector
 * can list them in its setting {@code transforms}; they include {@link
 * io.defradb.connect.source.transform.ExtractNewDocumentState} and {@link
 * io.defradb.connect.source.transform.VerifyCommit}. They process records only, and do not use the
 * node.
 */
@NullMarked
package io.defradb.connect.source.transform;

import org.jspecify.annotations.NullMarked;
