package io.defradb.fleet.rollout;

import io.defradb.db.Slice;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.fleet.description.Flow;
import io.defradb.fleet.description.Layout;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the valid flows that are unlikely to deliver what the file's author expects. */
final class FlowWarnings {
  /** Matches a JSON string such as {@code "$label.site"} or {@code "{name}"}. */
  private static final Pattern MISTYPED =
      Pattern.compile("\"(?!\\$\\{)(?:[$({]*labels?\\.[\\w-]+|[$({]+name)[)}]*\"");

  private FlowWarnings() {}

  static List<String> of(Layout layout) {
    return Stream.concat(groups(layout), placeholders(layout)).toList();
  }

  /** Names the cost of a filter that differs between devices, and defines no partition. */
  static Optional<String> ofCost(
      Flow flow, CollectionVersion collection, DocumentFilter.Test filter) {
    return flow.kind() != Flow.Kind.DOWN
            || flow.filter().operands().isEmpty()
            || filter.required().keySet().stream()
                .anyMatch(it -> Slice.Partition.canUse(collection, collection.indexOf(it)))
        ? Optional.empty()
        : Optional.of(
            "The filter of "
                + flow.collection()
                + " for the role "
                + flow.role()
                + " defines no partition. A hub tests each change for each device, and reads the whole collection for each join and check. Add a condition such as site = ${label.site} on a String, ID or Int field.");
  }

  private static Stream<String> groups(Layout layout) {
    return layout.hasSeveralGroups()
            && layout.flows().stream().anyMatch(it -> it.kind() != Flow.Kind.UP)
        ? Stream.of(
            "Groups of hubs exchange no documents. A document flows down only to the devices of the"
                + " group in which it was written.")
        : Stream.empty();
  }

  private static Stream<String> placeholders(Layout layout) {
    return layout.flows().stream()
        .flatMap(flow ->
            flow.filter().pieces().stream()
                .flatMap(json -> MISTYPED.matcher(json).results())
                .map(it ->
                    "A filter of "
                        + flow.collection()
                        + " compares with the constant text "
                        + it.group()
                        + ". A placeholder has the form ${label.NAME} or ${name}."))
        .distinct();
  }
}
