package io.defradb.fleet.hub;

import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Documents that a member was allowed to read or to write at some time.
 *
 * @param group the group of the hubs that served the member then
 * @param filter as JSON
 * @param isReadable true for the right to read the documents, and false for the right to write them
 */
public record Grant(String group, String collectionId, String filter, boolean isReadable) {
  /** More filters than this for one collection are replaced by the whole collection. */
  private static final int FILTERS_MAX = 16;

  private static final Comparator<Grant> ORDER =
      Comparator.comparing(Grant::group)
          .thenComparing(Grant::collectionId)
          .thenComparing(Grant::isReadable)
          .thenComparing(Grant::filter);

  /** Shares the strings, which thousands of members have in common. */
  public Grant {
    group = group.intern();
    collectionId = collectionId.intern();
    filter = filter.intern();
  }

  /** Returns what a description allows a member. Any hub serves a listed peer. */
  static List<Grant> of(FleetState state, Description description, Member member) {
    List<String> groups =
        state.listed(member.peer()).isPresent()
            ? description.hubs().stream().map(Hub::group).distinct().toList()
            : state.group(member).stream().toList();
    List<Grant> grants = new ArrayList<>();
    for (CollectionVersion collection : description.definitions().active()) {
      String name = collection.name();
      Optional<String> read =
          description.access(member.role(), member.name(), member.labels(), name).readable();
      Optional<String> written =
          description.writable(member.role(), member.name(), member.labels(), name);
      for (String group : groups) {
        String id = collection.collectionId();
        read.ifPresent(filter -> grants.add(new Grant(group, id, filter, true)));
        written.ifPresent(filter -> grants.add(new Grant(group, id, filter, false)));
      }
    }
    return grants;
  }

  /** Returns a bounded, sorted list that allows at least what two lists allow. */
  static List<Grant> union(List<Grant> some, List<Grant> others) {
    List<Grant> union = new ArrayList<>();
    Stream.concat(some.stream(), others.stream())
        .distinct()
        .collect(Collectors.groupingBy(Grant::unfiltered))
        .forEach((whole, parts) ->
            union.addAll(
                parts.contains(whole) || parts.size() > FILTERS_MAX ? List.of(whole) : parts));
    return union.stream().sorted(ORDER).toList();
  }

  private Grant unfiltered() {
    return new Grant(group, collectionId, Sharing.UNFILTERED, isReadable);
  }

  static Grant of(Fields fields) {
    return new Grant(fields.text("g"), fields.text("c"), fields.text("f"), fields.isSet("r"));
  }

  Fields toFields() {
    return new Fields()
        .put("g", group)
        .put("c", collectionId)
        .put("f", filter)
        .put("r", isReadable);
  }
}
