package io.defradb.fleet.description;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Tells the flows of one group's devices from those of the other groups' devices. */
public final class GroupFlows {
  private static final int SAMPLES_MAX = 1_000;

  private final Description description;
  private final String group;
  private final List<Device> devices;

  /** The properties of a device on which its flows depend. */
  public record Device(String role, String name, Map<String, String> labels) {}

  /** The filters, as JSON, of the group's devices and of the devices of other groups. */
  public record Filters(Set<String> own, Set<String> others) {}

  /** Considers the joined devices, and further ones with the labels that the groups select. */
  public GroupFlows(Description description, String group, List<Device> joined) {
    this.description = description;
    this.group = group;
    List<Group> groups = description.layout().groups();
    this.devices = Stream.concat(joined.stream(), groups.stream().flatMap(this::samples)).toList();
  }

  private Stream<Device> samples(Group selecting) {
    List<Map<String, String>> all = List.of(Map.of());
    for (Map.Entry<String, List<String>> label : selecting.selector().entrySet()) {
      all =
          all.stream()
              .flatMap(some -> label.getValue().stream().map(it -> with(some, label.getKey(), it)))
              .limit(SAMPLES_MAX)
              .toList();
    }
    return all.stream()
        .flatMap(labels ->
            description.roles().stream()
                .filter(role -> !role.equals(Hub.ROLE))
                .map(role -> new Device(role, "", labels)));
  }

  private static Map<String, String> with(Map<String, String> labels, String name, String value) {
    Map<String, String> more = new HashMap<>(labels);
    more.put(name, value);
    return more;
  }

  /** Returns the filters of the flows down. A filter that both sides have counts only as own. */
  public Filters down(String collection) {
    Filters all = collect(it -> description.access(it.role, it.name, it.labels, collection).down());
    all.others.removeAll(all.own);
    return all;
  }

  /** Returns the filters of the flows up. */
  public Filters up(String collection) {
    return collect(it -> description.access(it.role, it.name, it.labels, collection).up());
  }

  private Filters collect(Function<Device, Optional<String>> filter) {
    var all = new Filters(new HashSet<>(), new HashSet<>());
    for (Device device : devices) {
      description
          .group(device.labels)
          .ifPresent(name ->
              filter.apply(device).ifPresent((name.equals(group) ? all.own : all.others)::add));
    }
    return all;
  }
}
