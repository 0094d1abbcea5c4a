package io.defradb.v019.query;

import io.defradb.query.plan.FieldResolver;
import io.defradb.query.plan.Relations;
import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Order;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.Similarity;
import io.defradb.schema.CollectionVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Determines which {@code groupBy} fields of a query take effect, imitating the Go implementation
 * of DefraDB (v0.19). It collects the fields that the query uses elsewhere. That version reads only
 * these fields, so grouping ignores a key that the request names nowhere else.
 */
final class GroupFields {
  private final Set<String> names = new HashSet<>();

  private GroupFields() {}

  /**
   * Returns the fields that {@code select} names, including those in its groups, and the relations
   * whose keys it names. Returns null if it names no field: then all keys separate groups.
   */
  static @Nullable Set<String> of(CollectionVersion collection, Select select) {
    var fields = new GroupFields();
    fields.add(select);
    fields.names.removeIf(it -> !isField(collection, it));
    var named = new HashSet<>(fields.names);
    for (String name : fields.names) {
      if (name.endsWith(Relations.KEY_SUFFIX)) {
        named.add(name.substring(0, name.length() - Relations.KEY_SUFFIX.length()));
      }
    }
    return named.isEmpty() ? null : named;
  }

  private static boolean isField(CollectionVersion collection, String name) {
    return name.equals(FieldResolver.DOC_ID) || collection.field(name).isPresent();
  }

  private void add(Select select) {
    add(select.filter());
    select.order().forEach(this::add);
    select.selections().forEach(this::add);
  }

  private void add(Selection selection) {
    if (selection instanceof Selection.Field field) {
      names.add(field.name());
    } else if (selection instanceof Select select) {
      names.add(select.name() + Relations.KEY_SUFFIX);
      add(select);
    } else if (selection instanceof Similarity similarity) {
      names.add(similarity.field());
    } else if (selection instanceof Aggregate aggregate) {
      aggregate.targets().forEach(this::add);
    }
  }

  private void add(Aggregate.Target target) {
    add(target.filter());
    target.order().forEach(this::add);
    names.add(target.host());
    names.add(target.host() + Relations.KEY_SUFFIX);
    if (target.field() != null) {
      names.add(target.field());
    }
  }

  private void add(Order order) {
    List<String> path = order.path();
    for (int i = 0; i < path.size(); i++) {
      names.add(i + 1 < path.size() ? path.get(i) + Relations.KEY_SUFFIX : path.get(i));
    }
  }

  private void add(@Nullable Filter filter) {
    if (filter != null) {
      filter.leaves().forEach(this::addLeaf);
    }
  }

  private void addLeaf(Filter leaf) {
    if (leaf instanceof Filter.OnField field) {
      names.add(field.name());
    } else if (leaf instanceof Filter.OnRelation related) {
      names.add(related.name() + Relations.KEY_SUFFIX);
      add(related.filter());
    }
  }
}
