package io.defradb.fleet.rollout;

import io.defradb.fleet.description.Flow;
import io.defradb.fleet.description.Layout;
import java.util.List;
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
        .flatMap(
            flow ->
                flow.filter().pieces().stream()
                    .flatMap(json -> MISTYPED.matcher(json).results())
                    .map(
                        it ->
                            "A filter of "
                                + flow.collection()
                                + " compares with the constant text "
                                + it.group()
                                + ". A placeholder has the form ${label.NAME} or ${name}."))
        .distinct();
  }
}
