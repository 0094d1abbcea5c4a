package io.defradb.schema.draft;

import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexRequest;
import io.defradb.schema.RelationCompletion;
import io.defradb.schema.SchemaIds;
import io.defradb.schema.rule.Definition;
import io.defradb.schema.rule.SchemaValidator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Turns the type definitions that a user wrote into new document collections: adds implicit fields,
 * computes version IDs and validates the result. Safe for use by many threads.
 */
public final class NewCollections {
  private final SchemaValidator rules;

  public NewCollections(SchemaValidator rules) {
    this.rules = rules;
  }

  /**
   * Returns the fields that a new node would derive from the drafts, without any validation.
   *
   * @param otherTypes the names of further types to which relations can lead
   */
  public static List<CollectionVersion> unchecked(
      List<CollectionDraft> drafts, Set<String> otherTypes) {
    var completion = new DraftCompletion(drafts, List.of(), otherTypes);
    return completion.collections(SchemaIds.assign(completion.schemas()));
  }

  /** Returns the collections of a text that extends no existing type. */
  public List<CollectionVersion> make(
      List<CollectionDraft> drafts, List<CollectionVersion> active) {
    return make(drafts, List.of(), active);
  }

  /**
   * Returns the collections that the drafts of one SDL text describe.
   *
   * @param extensions the text's additions to existing types, which can be other sides of the new
   *     relations; the caller applies and validates them
   * @param active the existing active versions
   * @return active versions with IDs and indexes, in the order of the drafts
   * @throws io.defradb.error.DefraException INVALID_SCHEMA, INVALID_INDEX
   */
  public List<CollectionVersion> make(
      List<CollectionDraft> drafts,
      List<CollectionDraft> extensions,
      List<CollectionVersion> active) {
    Map<String, CollectionVersion> earlier = new HashMap<>();
    active.forEach(version -> earlier.put(version.name(), version));
    var completion = new DraftCompletion(drafts, extensions, earlier.keySet());
    List<CollectionVersion> made =
        completion.collections(SchemaIds.assign(completion.schemas())).stream()
            .map(version -> RelationCompletion.complete(version, earlier))
            .toList();
    List<Definition> before = active.stream().map(Definition::of).toList();
    var after = new ArrayList<>(made.stream().map(Definition::of).toList());
    after.addAll(before);
    rules.checkNew(
        after, before, extensions.stream().map(CollectionDraft::name).collect(Collectors.toSet()));
    var indexed = new ArrayList<CollectionVersion>(made.size());
    for (int i = 0; i < made.size(); i++) {
      CollectionVersion collection = made.get(i);
      for (IndexRequest index : drafts.get(i).indexes()) {
        var indexes = new ArrayList<>(collection.indexes());
        indexes.add(index.describe(collection, indexes.size() + 1));
        collection = collection.withIndexes(indexes);
      }
      indexed.add(collection.withIdentity(drafts.get(i).identity().resolve(collection)));
    }
    return indexed;
  }
}
