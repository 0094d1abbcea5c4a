package io.defradb.fleet.yaml;

import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.Layout;
import io.defradb.fleet.description.Role;
import io.defradb.fleet.description.View;
import io.defradb.graphql.sdl.SdlReader;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.draft.CollectionDraft;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The content of a {@code fleet.yaml}.
 *
 * @param types the types of the schema; the ID of a policy is its name in the file
 * @param policies YAML or JSON by name, in the order of the file
 */
public record FleetFile(
    Layout layout, List<CollectionDraft> types, Map<String, String> policies, List<View> views) {
  /** Parses a file. Throws INVALID_ARGUMENT with the line of the first error, or TOO_LARGE. */
  public static FleetFile parse(String yaml) {
    YamlValue file = YamlParser.parse(yaml);
    file.allowKeys(
        "name",
        "hubs",
        "groups",
        "schema",
        "views",
        "policies",
        "roles",
        "flows",
        "retention",
        "peers",
        "signatures",
        "moveDocuments",
        "mqtt");
    String name = file.get("name").name();
    Map<String, String> policies = new LinkedHashMap<>();
    file.get("policies")
        .map()
        .forEach((key, policy) ->
            policies.put(key, policy.entries() == null ? policy.text() : policy.json().toString()));
    List<CollectionDraft> types = types(file.get("schema"), policies.keySet());
    List<Hub> hubs = MemberReader.hubs(file.get("hubs"));
    var reader = new FlowReader(file, types);
    Map<String, Role> roles = reader.roles();
    boolean signsWholeCommits =
        !file.has("signatures")
            || file.get("signatures")
                .oneOf("kind of signatures", List.of("commit", "field"))
                .equals("commit");
    var layout =
        new Layout(
            name,
            hubs,
            MemberReader.groups(file, hubs),
            roles,
            reader.flows(),
            new RetentionReader(types, hubs, roles.keySet(), reader.flows())
                .read(file.get("retention")),
            MemberReader.peers(file.get("peers"), hubs, roles.keySet(), reader.flows()),
            signsWholeCommits,
            movedTypes(file.get("moveDocuments"), types),
            MqttReader.rules(file.get("mqtt"), types, roles.keySet()));
    return new FleetFile(layout, types, policies, views(file.get("views"), types));
  }

  private static List<CollectionDraft> types(YamlValue schema, Set<String> policies) {
    List<CollectionDraft> types = schema.isEmpty() ? List.of() : drafts(schema);
    for (CollectionDraft type : types) {
      CollectionVersion.Policy policy = type.policy();
      if (policy != null) {
        schema.requireKnown("policy of " + type.name(), policy.id(), policies);
      }
      if (!type.vectorEmbeddings().isEmpty()) {
        throw schema.error(
            "@embedding of "
                + type.name()
                + " is a setting of one node and cannot be rolled out: remove it from the file");
      }
    }
    return types;
  }

  private static List<String> movedTypes(YamlValue value, List<CollectionDraft> types) {
    List<String> names = types.stream().map(CollectionDraft::name).toList();
    return value.list().stream().map(it -> it.oneOf("type", names)).toList();
  }

  private static List<View> views(YamlValue value, List<CollectionDraft> types) {
    Set<String> names = new HashSet<>(types.stream().map(CollectionDraft::name).toList());
    List<View> views = new ArrayList<>();
    for (YamlValue view : value.list()) {
      view.allowKeys("query", "sdl");
      List<CollectionDraft> drafts = drafts(view.get("sdl"));
      for (CollectionDraft draft : drafts) {
        if (!names.add(draft.name())) {
          throw view.error("the type " + draft.name() + " is defined twice");
        }
      }
      String name =
          drafts.stream()
              .filter(it -> !it.isEmbeddedOnly())
              .findFirst()
              .orElseThrow(() -> view.error("the sdl of a view needs a type"))
              .name();
      views.add(new View(name, view.get("query").text().strip(), view.get("sdl").text().strip()));
    }
    return views;
  }

  /** Parses SDL after empty lines, so that errors in a literal block name the line of the file. */
  private static List<CollectionDraft> drafts(YamlValue sdl) {
    String text = sdl.text();
    String padded = "\n".repeat(text.contains("\n") ? sdl.line() : sdl.line() - 1) + text;
    return sdl.check(() -> new SdlReader().read(padded));
  }
}
