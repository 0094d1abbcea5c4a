package io.defradb.fleet.rollout;

import io.defradb.db.Transaction;
import io.defradb.ddl.CollectionEditor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.View;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.sdl.SdlReader;
import io.defradb.graphql.view.StoredViewQueries;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.NamedRelations;
import io.defradb.schema.RelationSides;
import io.defradb.schema.draft.CollectionDraft;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Adds, replaces and removes the views of a description in one transaction.
 *
 * @param managed the names of the views that may be replaced and removed
 */
record ViewInstaller(Transaction transaction, Set<String> managed) {

  void removeExcept(Set<String> kept) {
    remove(managed.stream().filter(it -> !kept.contains(it)).toList());
  }

  void install(View view) {
    try {
      List<CollectionDraft> drafts = new SdlReader().readViews(view.sdl());
      CollectionVersion.Source.Query query =
          new StoredViewQueries(new GraphqlParser())
              .source(view.query(), null, transaction.catalog());
      if (drafts.stream().allMatch(it -> isPresent(it, query))) {
        return;
      }
      List<String> names = drafts.stream().map(CollectionDraft::name).toList();
      remove(names.stream().filter(managed::contains).toList());
      for (String name : names) {
        if (transaction.catalog().activeByName(name).isPresent()) {
          throw new DefraException(
              ErrorCode.INVALID_SCHEMA, "this node has its own, different " + name + ": drop it");
        }
      }
      new CollectionEditor().addView(transaction, view.sdl(), _ -> query);
    } catch (DefraException failure) {
      throw new DefraException(failure.code(), "cannot add the view " + view.name(), failure);
    }
  }

  private boolean isPresent(CollectionDraft draft, CollectionVersion.Source.Query query) {
    CollectionVersion stored = transaction.catalog().activeByName(draft.name()).orElse(null);
    if (stored == null
        || !stored.query().equals(Optional.of(query))
        || stored.isMaterialized() != draft.isMaterialized()
        || !stored.identity().equals(draft.identity())) {
      return false;
    }

    Set<String> implicit = new HashSet<>(Set.of("_docID"));
    stored.fields().stream()
        .filter(it -> it.kind().isRelation())
        .forEach(it -> implicit.add(RelationSides.keyName(it.name())));
    Map<String, String> fields = new HashMap<>();
    new NamedRelations(transaction.catalog().active())
        .of(stored)
        .fields()
        .forEach(it -> fields.put(it.name(), it.kind().text()));
    return draft.fields().stream().allMatch(it -> it.kind().text().equals(fields.remove(it.name())))
        && implicit.containsAll(fields.keySet());
  }

  private void remove(List<String> names) {
    Set<String> ids =
        names.stream()
            .flatMap(it -> transaction.catalog().activeByName(it).stream())
            .filter(CollectionVersion::isView)
            .map(CollectionVersion::collectionId)
            .collect(Collectors.toSet());
    if (!ids.isEmpty()) {
      transaction.catalog().remove(ids);
    }
  }
}
