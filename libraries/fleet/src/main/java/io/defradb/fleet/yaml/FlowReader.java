package io.defradb.fleet.yaml;

import io.defradb.fleet.description.FilterTemplate;
import io.defradb.fleet.description.Flow;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.Role;
import io.defradb.replication.FlowSettings.Pacing;
import io.defradb.schema.draft.CollectionDraft;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads {@code roles} and {@code flows}, and derives each from the other where it is omitted. */
final class FlowReader {
  private final Map<String, CollectionDraft> types = new TreeMap<>();
  private final Set<String> names = new TreeSet<>(Set.of(Role.DEFAULT));

  /** The roles whose rights the file states. */
  private final Map<String, Role> stated = new HashMap<>();

  private final Set<Flow> flows = new LinkedHashSet<>();
  private final Map<List<Object>, Pacing> pacings = new HashMap<>();

  FlowReader(YamlValue file, List<CollectionDraft> drafts) {
    drafts.forEach(it -> types.put(it.name(), it));
    Map<String, YamlValue> listed = file.get("roles").map();
    listed.forEach(this::readRole);
    if (!file.has("flows")) {
      for (String role : listed.isEmpty() ? names : listed.keySet()) {
        for (String type : types.keySet()) {
          Stream.of(Flow.Kind.UP, Flow.Kind.DOWN)
              .map(kind -> new Flow(role, type, kind, FilterTemplate.ALL, Pacing.NONE))
              .filter(this::isAllowed)
              .forEach(flows::add);
        }
      }
    }
    for (YamlValue flow : file.get("flows").list()) {
      flow.allowKeys(
          "collection",
          "collections",
          "role",
          "roles",
          "direction",
          "filter",
          "priority",
          "rate",
          "documents");
      for (YamlValue role : flow.either("role", "roles").list()) {
        requireNoHub(role, role.name());
        names.add(listed.isEmpty() ? role.name() : role.oneOf("role", names));
      }
    }
    file.get("flows").list().forEach(this::readFlow);
  }

  List<Flow> flows() {
    return List.copyOf(flows);
  }

  Map<String, Role> roles() {
    Map<String, Role> roles = new TreeMap<>(stated);
    names.forEach(
        name -> roles.putIfAbsent(name, new Role(flowing(name, false), flowing(name, true))));
    return roles;
  }

  private Set<String> flowing(String role, boolean isUp) {
    return flows.stream()
        .filter(it -> it.role().equals(role) && (it.kind() == Flow.Kind.UP) == isUp)
        .map(Flow::collection)
        .collect(Collectors.toSet());
  }

  private void readRole(String name, YamlValue rights) {
    requireNoHub(rights, rights.name(name));
    rights.allowKeys("read", "write");
    names.add(name);
    if (!rights.isEmpty()) {
      stated.put(name, new Role(collections(rights.get("read")), collections(rights.get("write"))));
    }
  }

  private void readFlow(YamlValue flow) {
    Set<String> collections = collections(flow.either("collection", "collections"));
    boolean isForAll = !flow.has("role") && !flow.has("roles");
    Collection<String> roles =
        isForAll
            ? names
            : flow.either("role", "roles").list().stream().map(YamlValue::text).toList();
    if (collections.isEmpty() || roles.isEmpty()) {
      throw flow.error(roles.isEmpty() ? "role needs a value" : "a flow needs a collection");
    }
    Pacing pacing = PacingReader.read(flow);
    for (String collection : collections) {
      FilterTemplate filter =
          flow.has("filter")
              ? FilterReader.read(flow.get("filter"), Objects.requireNonNull(types.get(collection)))
              : FilterTemplate.ALL;
      for (Flow.Kind kind : kinds(flow)) {
        List<Flow> wanted =
            roles.stream().map(role -> new Flow(role, collection, kind, filter, pacing)).toList();
        List<String> denied = wanted.stream().filter(it -> !isAllowed(it)).map(Flow::role).toList();
        if (isForAll ? denied.size() == wanted.size() : !denied.isEmpty()) {
          throw flow.error(
              "the role "
                  + denied.getFirst()
                  + " may not "
                  + (kind == Flow.Kind.UP ? "write " : "read ")
                  + collection
                  + ": change its rights or the direction of the flow");
        }
        wanted.stream().filter(this::isAllowed).forEach(it -> add(it, flow));
      }
    }
  }

  private void add(Flow flow, YamlValue source) {
    Pacing earlier =
        pacings.put(
            List.of(flow.role(), flow.collection(), flow.kind() == Flow.Kind.UP), flow.pacing());
    if (earlier != null && !earlier.equals(flow.pacing())) {
      throw source.error(
          "flows of "
              + flow.collection()
              + " with the same role and direction need the same priority and rate");
    }
    flows.add(flow);
  }

  private static List<Flow.Kind> kinds(YamlValue flow) {
    if (flow.get("direction").isEmpty()) {
      throw flow.error("a flow needs a direction: up, down or both");
    }
    String direction = flow.get("direction").oneOf("direction", List.of("up", "down", "both"));
    boolean isUsed =
        flow.has("documents")
            && flow.get("documents")
                .oneOf("choice of documents", List.of("all", "used"))
                .equals("used");
    if (isUsed && direction.equals("up")) {
      throw flow.get("documents").error("documents: used needs the direction down or both");
    }
    Flow.Kind down = isUsed ? Flow.Kind.USED : Flow.Kind.DOWN;
    return switch (direction) {
      case "up" -> List.of(Flow.Kind.UP);
      case "down" -> List.of(down);
      default -> List.of(Flow.Kind.UP, down);
    };
  }

  private boolean isAllowed(Flow flow) {
    Role role = stated.get(flow.role());
    return role == null
        || (flow.kind() == Flow.Kind.UP ? role.write() : role.read()).contains(flow.collection());
  }

  private Set<String> collections(YamlValue value) {
    return new TreeSet<>(
        value.list().stream().map(it -> it.oneOf("collection", types.keySet())).toList());
  }

  static void requireNoHub(YamlValue place, String role) {
    if (role.equals(Hub.ROLE)) {
      throw place.error("the role hub is reserved for hubs, which may do everything");
    }
  }
}
