package io.defradb.fleet.service;

import io.defradb.db.Catalog;
import io.defradb.db.GroupRouting;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.GroupFlows;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The rules of a hub's group, by one description and the devices that have joined at one time. */
final class HubGroupRouting implements GroupRouting {
  /** The sinks whose topics also reach the other groups. */
  static final LocalTable<String, Boolean> ROUTING_SINKS =
      LocalTable.of(RecordKind.ROUTING_SINK, Codec.TEXT, Codec.EMPTY);

  private final Description description;
  private final Scopes scopes;
  private final List<GroupFlows.Device> joined;
  private final GroupFlows flows;
  private final Map<String, GroupFlows.Filters> filters = new ConcurrentHashMap<>();

  HubGroupRouting(
      Description description, String group, List<GroupFlows.Device> joined, Scopes scopes) {
    this.description = description;
    this.joined = joined;
    this.scopes = scopes;
    this.flows = new GroupFlows(description, group, joined);
  }

  boolean isFor(Description other, List<GroupFlows.Device> devices) {
    return description.equals(other) && joined.equals(devices);
  }

  GroupFlows.Filters down(String collection) {
    return filters.computeIfAbsent(collection, flows::down);
  }

  private List<DocumentFilter.Test> compile(
      Set<String> jsons, Catalog catalog, CollectionVersion collection) {
    return jsons.stream().flatMap(it -> scopes.test(collection, it, catalog).stream()).toList();
  }

  /**
   * Returns a test whether a document flows down to devices of other groups, and to none of this
   * group.
   */
  Predicate<Function<String, Value>> forOthers(Catalog catalog, CollectionVersion collection) {
    GroupFlows.Filters down = down(collection.name());
    return anyOf(compile(down.own(), catalog, collection))
        .negate()
        .and(anyOf(compile(down.others(), catalog, collection)));
  }

  private static Predicate<Function<String, Value>> anyOf(List<DocumentFilter.Test> tests) {
    return values -> tests.stream().anyMatch(it -> it.predicate().test(values));
  }

  @Override
  public Predicate<Map<String, Value>> forOthers(
      Transaction transaction, String sink, CollectionVersion collection) {
    ROUTING_SINKS.putIfChanged(transaction.local(), sink, true);
    Predicate<Function<String, Value>> test = forOthers(transaction.catalog(), collection);
    Set<String> needed =
        partitionFields(
            compile(down(collection.name()).others(), transaction.catalog(), collection));
    return values -> {
      if (!values.keySet().containsAll(needed)) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "the record lacks a field that decides its group: add it to the key or the value",
            "Fields",
            String.join(", ", needed));
      }
      return test.test(name -> values.getOrDefault(name, Value.NULL));
    };
  }

  /** Returns the fields of which every filter requires certain values. */
  private static Set<String> partitionFields(List<DocumentFilter.Test> tests) {
    Set<String> fields =
        new TreeSet<>(tests.isEmpty() ? Set.of() : tests.getFirst().required().keySet());
    tests.forEach(it -> fields.retainAll(it.required().keySet()));
    return fields;
  }

  @Override
  public boolean separates(Catalog catalog, CollectionVersion collection) {
    if (!description.layout().hasSeveralGroups()
        || !description.collections().contains(collection.name())) {
      return false;
    }
    GroupFlows.Filters up = flows.up(collection.name());
    List<DocumentFilter.Test> own = compile(up.own(), catalog, collection);
    List<DocumentFilter.Test> others = compile(up.others(), catalog, collection);
    return own.isEmpty()
        || others.isEmpty()
        || partitionFields(own).stream()
            .filter(partitionFields(others)::contains)
            .filter(
                it -> !collection.identity().hasKey() || collection.identity().key().contains(it))
            .anyMatch(it -> Collections.disjoint(values(own, it), values(others, it)));
  }

  private static Set<Value> values(List<DocumentFilter.Test> tests, String field) {
    return tests.stream()
        .flatMap(it -> it.required().getOrDefault(field, List.of()).stream())
        .collect(Collectors.toSet());
  }
}
