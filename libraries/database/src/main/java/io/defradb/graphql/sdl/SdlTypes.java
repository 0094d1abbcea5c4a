package io.defradb.graphql.sdl;

import io.defradb.schema.draft.CollectionDraft;
import java.util.List;

/**
 * The result of reading a GraphQL schema (SDL): draft definitions of new collections, and
 * extensions of existing ones.
 *
 * @param added new types, in the order of the text
 * @param extensions new fields, indexes and identity declarations of existing types, and nothing
 *     else
 */
public record SdlTypes(List<CollectionDraft> added, List<CollectionDraft> extensions) {
  public SdlTypes {
    added = List.copyOf(added);
    extensions = List.copyOf(extensions);
  }
}
