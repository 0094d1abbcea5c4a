package io.defradb.graphql.view;

import io.defradb.schema.CollectionVersion;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The collection or view that each view reads. It orders views so that each follows its source.
 *
 * @param sourceByView the name of the source, by the name of the view
 */
public record ViewSources(Map<String, String> sourceByView) {

  public ViewSources {
    sourceByView = Map.copyOf(sourceByView);
  }

  /** Returns the sources of the views among {@code versions}. Embedded types have none. */
  public static ViewSources of(List<CollectionVersion> versions) {
    Map<String, String> sources = new HashMap<>();
    for (CollectionVersion version : versions) {
      if (!version.isEmbeddedOnly()) {
        version
            .query()
            .ifPresent(query ->
                sources.put(
                    version.name(),
                    StoredViewQueries.tree(query.queryJson()).path("Name").asText()));
      }
    }
    return new ViewSources(sources);
  }

  /** Returns the order of names in which every view follows all those that it reads. */
  public Comparator<String> sourcesFirst() {
    return Comparator.comparingInt(name -> readBy(name).size());
  }

  /** Returns the names that a view reads, directly or through other views. */
  Set<String> readBy(String view) {
    Set<String> read = new HashSet<>();
    String source = sourceByView.get(view);
    while (source != null && read.add(source)) {
      source = sourceByView.get(source);
    }
    return read;
  }
}
