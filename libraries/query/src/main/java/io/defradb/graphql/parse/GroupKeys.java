package io.defradb.graphql.parse;

import io.defradb.query.plan.Grouping;
import io.defradb.request.Request;
import io.defradb.request.RootField;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import java.util.ArrayList;
import java.util.List;

/**
 * Validates {@code groupBy} queries by reporting selected fields that are not grouping keys. It
 * checks top-level selections and those directly below. All are reported at once, for explained
 * requests as well.
 */
final class GroupKeys {
  private GroupKeys() {}

  /** Returns one message per field. */
  static List<String> faults(Request request) {
    var faults = new ArrayList<String>();
    for (RootField field : request.fields()) {
      if (field instanceof Select select) {
        addFaults(select, faults);
        for (Selection selection : select.selections()) {
          if (selection instanceof Select below) {
            addFaults(below, faults);
          }
        }
      }
    }
    return faults;
  }

  private static void addFaults(Select select, List<String> faults) {
    List<String> keys = select.groupBy();
    if (keys == null) {
      return;
    }
    for (Selection selection : select.selections()) {
      if (selection instanceof Selection.Field field && !Grouping.isKey(field.name(), keys)) {
        faults.add(Grouping.noKey(field.name()).getMessage());
      }
    }
  }
}
