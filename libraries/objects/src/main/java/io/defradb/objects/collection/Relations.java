package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Filter;
import io.defradb.objects.Property;
import io.defradb.objects.Query;
import io.defradb.objects.ToMany;
import io.defradb.objects.ToOne;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedRelation;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the {@link ToOne} and {@link ToMany} properties of a class's objects.
 *
 * @param home the store from which they load
 */
record Relations(
    DocumentStore home, ClassMapping<?> mapping, Map<Class<?>, ObjectLoader<?>> loaders) {
  /** The relations of one object by name, and the related documents that they hold. */
  record Values(Map<String, Object> properties, List<Row> sources) {}

  ObjectLoader<?> target(MappedRelation relation) {
    return Objects.requireNonNull(loaders.get(relation.target()));
  }

  MappedRelation inverse(MappedRelation relation) {
    return relation.inverse(mapping, target(relation).mapping);
  }

  /**
   * Returns the names of the class's collection and all related collections, with commas between
   * them.
   */
  String collections() {
    return loaders.values().stream()
        .map(it -> it.mapping.name())
        .distinct()
        .collect(Collectors.joining(","));
  }

  /** Rejects a {@link ToMany} with objects that a save would not link to its object. */
  void requireOwnLists(Object object, Map<String, Value> values) {
    for (MappedRelation relation : mapping.relations()) {
      if (relation.property().valueIn(object) instanceof ToMany<?> many
          && !many.belongsTo(ownerOf(relation, values))
          && !many.list().isEmpty()) {
        throw new DefraException(
            ErrorCode.INVALID_VALUE,
            "a ToMany stores nothing, so it cannot take other objects; pass ToMany.empty(), and"
                + " save each of them with a ToOne to this object",
            "Collection",
            mapping.name(),
            "Field",
            relation.name());
      }
    }
  }

  /** Returns what identifies the {@link ToMany} of a document, in every version of its class. */
  private Object ownerOf(MappedRelation relation, Map<String, Value> values) {
    return List.of(
        target(relation).mapping.name(),
        inverse(relation).linkField(),
        Objects.requireNonNull(loaders.get(mapping.type())).keyIn(values));
  }

  /** Returns the DocID that a link names; empty if no object has its ID. */
  Optional<String> docId(DocumentStore store, MappedRelation relation, ToOne<?> link) {
    Object id = link.id();
    return id == null
        ? Optional.of(link.docId())
        : target(relation).docId(store, target(relation).key(id));
  }

  /**
   * Returns the DocID that a link names, and the DocIDs of the deleted objects with its ID, because
   * links to them stay.
   */
  List<String> docIdsWithDeleted(DocumentStore store, MappedRelation relation, ToOne<?> link) {
    ObjectLoader<?> target = target(relation);
    return docId(store, relation, link)
        .map(it ->
            List.copyOf(
                new RecreatedObjects(store, target.mapping).withPredecessors(List.of(it)).keySet()))
        .orElseGet(() ->
            Row.select(
                    store,
                    target.mapping.name(),
                    Map.of(),
                    Row.filterOf(target.key(Objects.requireNonNull(link.id()))),
                    "showDeleted: true")
                .stream()
                .map(Row::docId)
                .toList());
  }

  static Optional<String> linkIn(Row row, MappedRelation link) {
    return row.values().get(link.linkField()) instanceof Value.Text docId
        ? Optional.of(docId.value())
        : Optional.empty();
  }

  /** Returns the relations of each row. */
  List<Values> of(
      DocumentStore store,
      List<Row> rows,
      Set<MappedRelation> included,
      Consumer<DefraException> onUnreadable) {
    List<Values> all = new ArrayList<>(rows.size());
    rows.forEach(row -> all.add(new Values(new HashMap<>(), new ArrayList<>(1))));
    for (MappedRelation relation : mapping.relations()) {
      var reader =
          new Reader<>(
              this, store, relation, target(relation), included.contains(relation), onUnreadable);
      if (relation.isToOne()) {
        reader.addLinks(rows, all);
      } else {
        reader.addLists(rows, all);
      }
    }
    return all;
  }

  /** Returns the parts of a row's ID that have a value. */
  private static List<Object> idIn(Row row, ClassMapping<?> mapping) {
    return mapping.ids().stream()
        .flatMap(
            it -> Stream.ofNullable(it.decode(row.values().getOrDefault(it.name(), Value.NULL))))
        .toList();
  }

  /** Reads one relation of many rows. */
  private record Reader<R>(
      Relations owner,
      DocumentStore store,
      MappedRelation relation,
      ObjectLoader<R> target,
      boolean isIncluded,
      Consumer<DefraException> onUnreadable) {
    void addLinks(List<Row> rows, List<Values> all) {
      var recreated = new RecreatedObjects(store, target.mapping);
      Map<String, FieldKind> fields = isIncluded ? target.fields(store) : recreated.idFields();
      Set<String> docIds =
          rows.stream().flatMap(row -> linkIn(row, relation).stream()).collect(Collectors.toSet());
      Map<String, Row> byDocId = new HashMap<>();
      new Requests(store)
          .byDocIds(target.mapping.name(), fields, docIds)
          .forEach(row -> byDocId.put(row.docId(), row));
      byDocId.putAll(
          recreated.successors(
              docIds.stream().filter(it -> !byDocId.containsKey(it)).toList(), fields));
      Map<String, R> objects = new HashMap<>();
      load(List.copyOf(byDocId.values())).forEach(it -> objects.put(it.row().docId(), it.object()));
      for (int i = 0; i < rows.size(); i++) {
        Optional<String> link = linkIn(rows.get(i), relation);
        link.map(byDocId::get).ifPresent(all.get(i).sources()::add);
        all.get(i)
            .properties()
            .put(relation.name(), link.map(docId -> toOne(docId, byDocId.get(docId), objects)));
      }
    }

    private ToOne<R> toOne(String stored, @Nullable Row linked, Map<String, R> objects) {
      String docId = linked == null ? stored : linked.docId();
      R included = objects.get(docId);
      List<Object> id = linked == null ? List.of() : idIn(linked, target.mapping);
      DocumentStore home = owner.home;
      if (id.size() < target.mapping.ids().size()) {
        return new ToOne<>(
            null,
            docId,
            () ->
                new Requests(home)
                    .byDocIds(target.mapping.name(), target.fields(home), List.of(docId)).stream()
                        .findAny()
                        .map(row -> target.load(home, row).object()));
      }
      return new ToOne<>(
          id.size() == 1 ? id.getFirst() : id,
          docId,
          () ->
              isIncluded
                  ? Optional.ofNullable(included)
                  : target.find(home, target.key(id)).map(Loaded::object));
    }

    void addLists(List<Row> rows, List<Values> all) {
      MappedRelation back = owner.inverse(relation);
      List<Row> linking = new ArrayList<>();
      Map<String, String> owners =
          isIncluded
              ? new RecreatedObjects(store, owner.mapping)
                  .withPredecessors(rows.stream().map(Row::docId).toList())
              : Map.of();
      for (List<String> part : Requests.parts(owners.keySet())) {
        linking.addAll(
            Row.select(
                store,
                target.mapping.name(),
                target.fields(store),
                Map.of(back.linkField(), Map.of("_in", part)),
                ""));
      }
      Map<String, List<Loaded<R>>> byOwner =
          load(linking)
              .collect(
                  Collectors.groupingBy(
                      it -> linkIn(it.row(), back).map(owners::get).orElseThrow()));
      for (int i = 0; i < rows.size(); i++) {
        Row row = rows.get(i);
        List<Loaded<R>> own = byOwner.getOrDefault(row.docId(), List.of());
        own.stream().map(Loaded::row).forEach(all.get(i).sources()::add);
        all.get(i)
            .properties()
            .put(
                relation.name(),
                Optional.of(
                    new ToMany<>(
                        () -> linkingTo(row, back),
                        isIncluded ? own.stream().map(Loaded::object).toList() : null,
                        owner.ownerOf(relation, row.values()))));
      }
    }

    /** Selects by the owner's ID, because its DocID changes when a sync replaces the type. */
    private Query<R> linkingTo(Row row, MappedRelation back) {
      List<Object> id = idIn(row, owner.mapping);
      Property<R, @Nullable Object> link = back.property()::valueIn;
      return new MappedCollection<>(owner.home, target)
          .where(
              new Filter.Comparison<>(
                  Property.named(back.name(), link),
                  Filter.Operator.IN,
                  List.of(ToOne.withId(id))));
    }

    private Stream<Loaded<R>> load(List<Row> rows) {
      return isIncluded
          ? target.load(store, rows, Set.of(), onUnreadable).stream()
          : Stream.empty();
    }
  }
}
