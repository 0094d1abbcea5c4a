package io.defradb.graphql.sdl;

import io.defradb.schema.draft.CollectionDraft;
import java.util.List;
import java.util.Set;

/**
 * The result of reading a GraphQL schema (SDL): draft definitions of new collections, and
 * extensions of existing ones.
 *
 * @param added new types, in the order of the text
 * @param extensions new fields, indexes and identity declarations of existing types, and nothing
 *     else
 * @param marks the fields of extensions that set or remove a deprecation, as {@code Type.field};
 *     these may exist already
 */
public record SdlTypes(
    List<CollectionDraft> added, List<CollectionDraft> extensions, Set<String> marks) {
  public SdlTypes {
    added = List.copyOf(added);
    extensions = List.copyOf(extensions);
    marks = Set.copyOf(marks);
  }
}
