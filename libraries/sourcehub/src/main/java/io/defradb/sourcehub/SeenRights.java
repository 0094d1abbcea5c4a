package io.defradb.sourcehub;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.document.DocId;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Records that a stored document is registered, with the digest of its relationships when the log
 * last reported them. A document with a record is never taken for a public one.
 *
 * <pre>
 * 'r' | policy ID | 00 | resource | 00 | DocID -> digest
 * </pre>
 */
record SeenRights(LocalState local, ResourceId resource) {
  byte @Nullable [] digest(DocId docId) {
    return local.get(Space.EXTERNAL_ACCESS, key(docId));
  }

  void put(DocId docId, ObjectRights rights) {
    local.put(Space.EXTERNAL_ACCESS, key(docId), rights.digest());
  }

  private byte[] key(DocId docId) {
    return ("r" + resource.policyId() + '\0' + resource.name() + '\0' + docId.text())
        .getBytes(StandardCharsets.UTF_8);
  }
}
