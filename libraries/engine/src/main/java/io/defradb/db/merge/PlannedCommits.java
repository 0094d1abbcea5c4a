package io.defradb.db.merge;

import io.defradb.db.OfferedCommit;
import io.defradb.db.OfferedCommits;
import io.defradb.db.WriteFilter;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The part of a {@link MergePlan} that one transaction applies or stores. */
record PlannedCommits(MergeContext context, ApplyContext target, List<PlannedCommit> list)
    implements OfferedCommits {

  @Override
  public void requireRoom() {
    for (PlannedCommit commit : list) {
      if (commit.docId() != null) {
        target.sizeLimits().requireRoom(commit.collection());
      }
    }
  }

  @Override
  public Optional<OfferedCommit> findOutsideFilter(Cid deliveredTip, WriteFilter.Lookup filters) {
    if (list.stream()
        .allMatch(next -> filters.of(next.collection(), null, next.author()).isEmpty())) {
      return Optional.empty();
    }
    for (Map.Entry<DocId, List<PlannedCommit>> document : byDocument().entrySet()) {
      DocId docId = document.getKey();
      PlannedCommit first = document.getValue().getFirst();
      CollectionVersion collection = first.collection();
      byte[] key = DocumentKey.of(target.catalog().shortId(collection.collectionId()), docId);
      byte[] record = key == null ? null : target.overlay().get(ColumnFamilies.STATE, key);
      List<Cid> commits = document.getValue().stream().map(PlannedCommit::cid).toList();
      if (!new WriteFilterCheck(
              context,
              filters,
              collection,
              docId,
              record == null ? null : target.decode(docId, record),
              commits)
          .passes(deliveredTip)) {
        return Optional.of(first);
      }
    }
    return Optional.empty();
  }

  private Map<DocId, List<PlannedCommit>> byDocument() {
    Map<DocId, List<PlannedCommit>> documents = new LinkedHashMap<>();
    for (PlannedCommit commit : list) {
      DocId docId = commit.docId();
      if (docId != null) {
        documents.computeIfAbsent(docId, _ -> new ArrayList<>()).add(commit);
      }
    }
    return documents;
  }
}
