package io.defradb.v019.explain;

import io.defradb.query.plan.Relation;
import io.defradb.query.plan.Relations;
import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Order;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Determines which joins the Go implementation's query plan would contain for a selection of
 * documents, only to produce GraphQL {@code @explain} output. These are selected related documents,
 * relations that only the filter or the order uses, relations that aggregates run over unless an
 * equal selection exists, and relations of which only the key is used.
 */
final class Joins {
  private static final String KEY_SUFFIX = "_id";

  private final Relations relations;
  private final CollectionVersion collection;
  private final List<Join> found = new ArrayList<>();

  private Joins(Relations relations, CollectionVersion collection) {
    this.relations = relations;
    this.collection = collection;
  }

  /**
   * One join.
   *
   * @param related the selection of the related documents
   * @param isAnswered whether they are in the response, not only tested or sorted by
   */
  record Join(Relation relation, Select related, boolean isAnswered) {
    /** Returns the relation's field on the other side; empty if there is none. */
    String otherSide(CollectionVersion from) {
      String name = from.field(relation.name()).map(CollectionField::relationName).orElse(null);
      for (CollectionField field : relation.target().fields()) {
        boolean isItself =
            from.collectionId().equals(relation.target().collectionId())
                && field.name().equals(relation.name());
        if (field.kind().isRelation() && !isItself && Objects.equals(field.relationName(), name)) {
          return field.name();
        }
      }
      return "";
    }
  }

  static List<Join> of(Relations relations, CollectionVersion collection, Select select) {
    var joins = new Joins(relations, collection);
    joins.addSelected(select.selections());
    related(select.filter()).forEach(joins::addFiltered);
    for (Order order : select.order()) {
      if (order.path().size() > 1) {
        joins.addMissing(order.path().getFirst());
      }
    }
    joins.addAggregated(select.selections());
    joins.addKeys(select);
    return joins.found;
  }

  private void addSelected(List<Selection> selections) {
    for (Selection selection : selections) {
      if (selection instanceof Select select) {
        add(select.name(), select, true);
      }
    }
  }

  private void addAggregated(List<Selection> selections) {
    for (Selection selection : selections) {
      if (selection instanceof Aggregate aggregate) {
        aggregate
            .targets()
            .forEach(it -> addAggregated(it.host(), Aggregates.select(aggregate, it)));
      }
    }
  }

  private void addAggregated(String host, Select select) {
    for (int i = 0; i < found.size(); i++) {
      Join join = found.get(i);
      if (Aggregates.isAlike(join.related, select)) {
        found.set(i, new Join(join.relation, join.related, true));
        return;
      }
    }
    add(host, select, true);
  }

  /** Adds the relation that the filter tests, with the relations that it tests inside. */
  private void addFiltered(String name, List<Filter> filters) {
    addMissing(name);
    for (int i = 0; i < found.size(); i++) {
      Join join = found.get(i);
      if (join.relation.name().equals(name)) {
        Select related = withNested(join.related, filters);
        found.set(i, new Join(join.relation, related, join.isAnswered));
        return;
      }
    }
  }

  private static Select withNested(Select select, List<Filter> filters) {
    List<Selection> selections = new ArrayList<>(select.selections());
    related(new Filter.And(filters))
        .forEach((name, below) -> {
          for (int i = 0; i < selections.size(); i++) {
            if (selections.get(i) instanceof Select there && there.name().equals(name)) {
              selections.set(i, withNested(there, below));
              return;
            }
          }
          selections.add(withNested(Aggregates.select(name), below));
        });
    return new Select(
        select.responseName(),
        select.name(),
        select.collection(),
        select.docIds(),
        select.cid(),
        select.filter(),
        select.writtenOrder(),
        select.groupBy(),
        select.page(),
        select.isDeletedShown(),
        selections);
  }

  /** Adds joins for relation keys, which are read from the related documents. */
  private void addKeys(Select select) {
    TreeSet<String> names = IndexChoice.fields(select.filter());
    for (Order order : select.order()) {
      if (order.path().size() == 1) {
        names.add(order.path().getFirst());
      }
    }
    for (Selection selection : select.selections()) {
      if (selection instanceof Selection.Field field) {
        names.add(field.name());
      }
    }
    for (String name : names) {
      if (name.endsWith(KEY_SUFFIX)) {
        addMissing(name.substring(0, name.length() - KEY_SUFFIX.length()));
      }
    }
  }

  private void addMissing(String name) {
    if (found.stream().noneMatch(it -> it.relation.name().equals(name))) {
      add(name, Aggregates.select(name), false);
    }
  }

  private void add(String name, Select select, boolean isAnswered) {
    relations.find(collection, name).ifPresent(it -> found.add(new Join(it, select, isAnswered)));
  }

  /** Returns the filters on related documents by the relation's name. */
  private static Map<String, List<Filter>> related(@Nullable Filter filter) {
    var related = new TreeMap<String, List<Filter>>();
    if (filter != null) {
      filter
          .leaves()
          .filter(Filter.OnRelation.class::isInstance)
          .map(Filter.OnRelation.class::cast)
          .forEach(
              it -> related.computeIfAbsent(it.name(), name -> new ArrayList<>()).add(it.filter()));
    }
    return related;
  }
}
