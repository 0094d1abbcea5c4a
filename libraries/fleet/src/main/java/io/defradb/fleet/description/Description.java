package io.defradb.fleet.description;

import io.defradb.cache.LruMap;
import io.defradb.error.DefraException;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.FlowSettings.Pacing;
import io.defradb.replication.Sharing;
import io.defradb.text.Quotation;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One numbered state of a fleet: its types, hubs, rights and flows. Immutable. */
public final class Description {
  private static final Optional<String> ALL = Optional.of(Sharing.UNFILTERED);
  private static final Access EVERYTHING =
      new Access(ALL, ALL, ALL, true, Pacing.NONE, Pacing.NONE);

  private static final int ACCESSES_MAX = 16_384;

  private final long number;
  private final Layout layout;
  private final Definitions definitions;
  private final @Nullable Lineage lineage;
  private final Bytes encoded;
  private final Set<String> collections = new TreeSet<>();
  private final Set<String> roles = new TreeSet<>();

  /** The flows by role and collection. */
  private final Map<List<String>, List<Flow>> flows;

  /** The results of {@link #access}, which a hub needs several times for each commit. */
  private final Map<List<Object>, Access> accesses =
      Collections.synchronizedMap(new LruMap<>(ACCESSES_MAX));

  /** Creates a description. Throws TOO_LARGE if members could not decode it. */
  public Description(long number, Layout layout, Definitions definitions) {
    this(
        number,
        layout,
        definitions,
        null,
        DescriptionCodec.encode(number, layout, definitions, null));
  }

  Description(
      long number,
      Layout layout,
      Definitions definitions,
      @Nullable Lineage lineage,
      Bytes encoded) {
    this.lineage = lineage;
    this.number = number;
    this.layout = layout;
    this.definitions = definitions;
    this.encoded = encoded;
    definitions.active().forEach(it -> collections.add(it.name()));
    roles.addAll(layout.roles().keySet());
    roles.add(Hub.ROLE);
    flows =
        layout.flows().stream()
            .collect(Collectors.groupingBy(it -> List.of(it.role(), it.collection())));
  }

  /** Parses the output of {@link #encode}. Throws TOO_LARGE or INVALID_ARGUMENT. */
  public static Description decode(Bytes bytes) {
    return DescriptionCodec.decode(bytes);
  }

  /** Returns the encoded form; for a decoded description, the bytes that it was read from. */
  public Bytes encode() {
    return encoded;
  }

  /** Returns the number, which counts from 1. */
  public long number() {
    return number;
  }

  /**
   * Returns the origin; empty if a hub of a release without lineages has issued the description.
   */
  public Optional<Lineage> lineage() {
    return Optional.ofNullable(lineage);
  }

  /** Returns the same description with an origin. */
  public Description with(Lineage origin) {
    return new Description(
        number,
        layout,
        definitions,
        origin,
        DescriptionCodec.encode(number, layout, definitions, origin));
  }

  public Layout layout() {
    return layout;
  }

  public Definitions definitions() {
    return definitions;
  }

  public String name() {
    return layout.name();
  }

  /** Returns the hubs in the order of the file; there is at least one. */
  public List<Hub> hubs() {
    return layout.hubs();
  }

  public List<ListedPeer> peers() {
    return layout.peers();
  }

  public boolean signsWholeCommits() {
    return layout.signsWholeCommits();
  }

  /** Returns the names of all roles, including {@code device} and {@code hub}. */
  public Set<String> roles() {
    return Collections.unmodifiableSet(roles);
  }

  /** Returns the names of the collections, without views. */
  public Set<String> collections() {
    return Collections.unmodifiableSet(collections);
  }

  /** Returns the group of hubs for a device; empty if no group takes it. */
  public Optional<String> group(Map<String, String> labels) {
    return Stream.concat(
            layout.groups().stream().filter(it -> it.selects(labels)),
            layout.groups().stream().filter(it -> it.selector().isEmpty()))
        .findFirst()
        .map(Group::name);
  }

  /** Returns what a member may do. A flow whose labels the member lacks selects no documents. */
  public Access access(
      String role, String memberName, Map<String, String> labels, String collectionName) {
    if (role.equals(Hub.ROLE)) {
      return collections.contains(collectionName) ? EVERYTHING : Access.NONE;
    }
    return accesses.computeIfAbsent(
        List.of(role, memberName, Map.copyOf(labels), collectionName),
        key -> deriveAccess(role, memberName, labels, collectionName));
  }

  private Access deriveAccess(
      String role, String memberName, Map<String, String> labels, String collectionName) {
    Role rights = layout.roles().get(role);
    if (rights == null) {
      return Access.NONE;
    }
    Set<String> up = new LinkedHashSet<>();
    Set<String> down = new LinkedHashSet<>();
    Set<String> any = new LinkedHashSet<>();
    Pacing upPacing = Pacing.NONE;
    Pacing downPacing = Pacing.NONE;
    for (Flow flow : flows(role, collectionName)) {
      String filter;
      try {
        filter = flow.filter().json(memberName, labels);
      } catch (DefraException reportedByProblems) {
        continue;
      }
      any.add(filter);
      if (flow.kind() == Flow.Kind.UP) {
        up.add(filter);
        upPacing = flow.pacing();
      } else {
        downPacing = flow.pacing();
        if (flow.kind() == Flow.Kind.DOWN) {
          down.add(filter);
        }
      }
    }
    return new Access(
        union(up),
        union(down),
        rights.read().contains(collectionName) ? union(any) : Optional.empty(),
        rights.write().contains(collectionName),
        upPacing,
        downPacing);
  }

  /** Returns the retention rules that apply to a member, at most one for each collection. */
  public List<RetentionRule> retention(String role, Map<String, String> labels) {
    Map<String, RetentionRule> first = new TreeMap<>();
    layout.retention().stream()
        .filter(rule -> rule.selects(role, labels))
        .forEach(rule -> first.putIfAbsent(rule.collection(), rule));
    return List.copyOf(first.values());
  }

  /** Returns the broker of a member, if any. Throws INVALID_ARGUMENT if its labels do not fit. */
  public Optional<MqttSource> mqtt(String role, String memberName, Map<String, String> labels) {
    return layout.mqtt().stream()
        .filter(rule -> rule.selects(role, labels))
        .findFirst()
        .map(rule -> rule.source(memberName, labels));
  }

  /** Returns whether any flow has a filter. */
  public boolean hasFilters() {
    return layout.flows().stream().anyMatch(flow -> !flow.filter().equals(FilterTemplate.ALL));
  }

  /**
   * Returns the filter of the documents that a member may write; empty for none. Its flows up
   * decide, or else its flows down. Without any flow, the right to write covers the collection.
   */
  public Optional<String> writable(
      String role, String memberName, Map<String, String> labels, String collectionName) {
    Access access = access(role, memberName, labels, collectionName);
    List<Flow> own = flows(role, collectionName);
    if (!access.mayWrite()) {
      return Optional.empty();
    }
    if (own.isEmpty()) {
      return ALL;
    }
    return own.stream().anyMatch(flow -> flow.kind() == Flow.Kind.UP)
        ? access.up()
        : access.readable();
  }

  /** Returns whether members with a role subscribe to the documents that they read or write. */
  public boolean subscribesUsed(String role, String collectionName) {
    return flows(role, collectionName).stream().anyMatch(it -> it.kind() == Flow.Kind.USED);
  }

  /** Returns a sentence for each reason why a member cannot take part in its flows. */
  public List<String> problems(String role, Map<String, String> labels) {
    if (role.equals(Hub.ROLE)) {
      return List.of();
    }
    Set<String> problems = new LinkedHashSet<>();
    if (!roles.contains(role)) {
      problems.add("The description has no role " + Quotation.of(role) + ".");
    }
    if (group(labels).isEmpty()) {
      problems.add(
          "No group of hubs takes a member with the labels " + new TreeMap<>(labels) + ".");
    }
    for (Flow flow : layout.flows()) {
      try {
        if (flow.role().equals(role)) {
          flow.filter().json("member", labels);
        }
      } catch (DefraException unfit) {
        problems.add(
            "A flow of "
                + flow.collection()
                + " selects no documents, because "
                + unfit.getMessage()
                + ".");
      }
    }
    try {
      mqtt(role, "member", labels);
    } catch (DefraException unfit) {
      problems.add("No MQTT messages are stored: " + unfit.getMessage() + ".");
    }
    return List.copyOf(problems);
  }

  private List<Flow> flows(String role, String collection) {
    return flows.getOrDefault(List.of(role, collection), List.of());
  }

  /** Returns the filter of the documents that match any of some filters; empty without any. */
  public static Optional<String> union(Set<String> filters) {
    if (filters.contains(Sharing.UNFILTERED)) {
      return ALL;
    }
    return filters.size() < 2
        ? filters.stream().findFirst()
        : Optional.of("{\"_or\":[" + String.join(",", filters) + "]}");
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Description that && encoded.equals(that.encoded);
  }

  @Override
  public int hashCode() {
    return encoded.hashCode();
  }

  @Override
  public String toString() {
    return "Description[name=" + name() + ", number=" + number + "]";
  }
}
