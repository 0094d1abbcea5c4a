package io.defradb.query.plan;

import io.defradb.request.Select;
import io.defradb.schema.CollectionVersion;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Carries two {@code groupBy} rules from a GraphQL selection to its nested selections during query
 * planning: which fields they may group by, and whether groups ignore their {@code limit}.
 *
 * @param areGroupsUnlimited whether groups return all their members, whatever limit {@code _group}
 *     has; aggregates apply it
 * @param groupingFields the fields by which selections can group; null for all
 */
record SelectionContext(boolean areGroupsUnlimited, @Nullable Set<String> groupingFields) {
  static final SelectionContext TOP = new SelectionContext(false, null);

  /** Returns the context for the selections inside {@code select}. */
  SelectionContext inside(Semantics semantics, CollectionVersion collection, Select select) {
    return new SelectionContext(
        areGroupsUnlimited || semantics.areGroupsUnlimited(collection, select),
        groupingFields == null && select.groupBy() != null
            ? semantics.groupingFields(collection, select)
            : groupingFields);
  }

  /** Returns the context for the selections of a related document. */
  SelectionContext related() {
    return new SelectionContext(areGroupsUnlimited, null);
  }

  boolean isGrouping(String key) {
    return groupingFields == null || groupingFields.contains(key);
  }
}
