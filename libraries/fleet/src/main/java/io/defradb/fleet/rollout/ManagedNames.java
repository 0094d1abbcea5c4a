package io.defradb.fleet.rollout;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.fleet.description.Definitions;
import io.defradb.graphql.sdl.SdlReader;
import io.defradb.schema.change.TypeComparison;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The indexes and views that the last applied description gave a database. Only these are removed
 * when a later description omits them; a member's own indexes and views stay.
 *
 * @param types the types of all applied descriptions. A hub that never got a description can apply
 *     a later file without its types, and their writes must then not pass for local data
 */
public record ManagedNames(Set<String> indexes, Set<String> views, Set<String> types) {
  private static final LocalValue<String> LINES =
      LocalValue.of(RecordKind.FLEET_STATE, 'o', Codec.UTF8);

  /** Returns the names after a further description. */
  ManagedNames next(Definitions definitions) {
    Set<String> types = new TreeSet<>(this.types);
    definitions.active().forEach(type -> types.add(type.name()));
    Set<String> indexes = new TreeSet<>();
    definitions
        .active()
        .forEach(
            type -> type.indexes().forEach(it -> indexes.add(TypeComparison.signature(type, it))));
    Set<String> views = new TreeSet<>();
    definitions
        .views()
        .forEach(view -> new SdlReader().read(view.sdl()).forEach(it -> views.add(it.name())));
    return new ManagedNames(indexes, views, types);
  }

  /** Returns the stored names; none before the first description. */
  public static ManagedNames read(LocalState local) {
    List<String> lines = LINES.get(local).orElse("").lines().toList();
    return new ManagedNames(after("index ", lines), after("view ", lines), after("type ", lines));
  }

  void write(LocalState local) {
    String lines =
        Stream.of(
                indexes.stream().map(it -> "index " + it),
                views.stream().map(it -> "view " + it),
                types.stream().map(it -> "type " + it))
            .flatMap(each -> each)
            .collect(Collectors.joining("\n"));
    LINES.set(local, lines);
  }

  private static Set<String> after(String prefix, List<String> lines) {
    return lines.stream()
        .filter(it -> it.startsWith(prefix))
        .map(it -> it.substring(prefix.length()))
        .collect(Collectors.toSet());
  }
}
