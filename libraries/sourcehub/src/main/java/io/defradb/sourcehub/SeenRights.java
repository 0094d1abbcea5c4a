package io.defradb.sourcehub;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.document.DocId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records that a stored document is registered, with the digest and the actors of its relationships
 * when the log last reported them. A document with a record is never taken for a public one.
 *
 * <pre>
 * 'r' | policy ID | 00 | resource | 00 | DocID -> digest | actors
 * </pre>
 */
record SeenRights(LocalState local, ResourceId resource) {
  byte @Nullable [] digest(DocId docId) {
    byte[] stored = local.get(Space.EXTERNAL_ACCESS, key(docId));
    return stored == null ? null : Arrays.copyOf(stored, ObjectRights.DIGEST_BYTES);
  }

  /** Returns the actors that may have been able to read a document with its recorded rights. */
  List<String> actors(DocId docId) {
    byte[] stored = local.get(Space.EXTERNAL_ACCESS, key(docId));
    if (stored == null) {
      return List.of();
    }
    int start = ObjectRights.DIGEST_BYTES;
    String actors = new String(stored, start, stored.length - start, StandardCharsets.UTF_8);
    // Earlier releases have recorded only the digest.
    return actors.isEmpty() ? List.of(ObjectRights.EVERYONE) : actors.lines().toList();
  }

  void put(DocId docId, ObjectRights rights) {
    byte[] actors = String.join("\n", rights.actors()).getBytes(StandardCharsets.UTF_8);
    var value = ByteBuffer.allocate(ObjectRights.DIGEST_BYTES + actors.length);
    local.put(Space.EXTERNAL_ACCESS, key(docId), value.put(rights.digest()).put(actors).array());
  }

  private byte[] key(DocId docId) {
    return ("r" + resource.policyId() + '\0' + resource.name() + '\0' + docId.text())
        .getBytes(StandardCharsets.UTF_8);
  }
}
