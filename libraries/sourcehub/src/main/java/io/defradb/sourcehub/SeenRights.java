package io.defradb.sourcehub;

import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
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
  private static final GroupedTable<List<String>, DocId, Seen> SEEN =
      GroupedTable.of(
          RecordKind.SEEN_RIGHTS,
          Codec.NAMES,
          Codec.DOC_ID,
          new Codec<>(
              (it, out) -> Codec.UTF8.writer().accept(it.actors, out.raw(it.digest.unsafeArray())),
              in ->
                  new Seen(
                      Bytes.wrap(in.raw(ObjectRights.DIGEST_BYTES)),
                      Codec.UTF8.reader().apply(in))));

  private record Seen(Bytes digest, String actors) {}

  byte @Nullable [] digest(DocId docId) {
    return table().get(local, docId).map(it -> it.digest.toArray()).orElse(null);
  }

  /** Returns the actors that may have been able to read a document with its recorded rights. */
  List<String> actors(DocId docId) {
    String actors = table().get(local, docId).map(Seen::actors).orElse(null);
    if (actors == null) {
      return List.of();
    }
    // Older records have only the digest.
    return actors.isEmpty() ? List.of(ObjectRights.EVERYONE) : actors.lines().toList();
  }

  void put(DocId docId, ObjectRights rights) {
    table()
        .put(
            local,
            docId,
            new Seen(Bytes.wrap(rights.digest()), String.join("\n", rights.actors())));
  }

  private LocalTable<DocId, Seen> table() {
    return SEEN.of(List.of(resource.policyId(), resource.name()));
  }
}
