package io.defradb.fleet.yaml;

import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.MqttRule;
import io.defradb.fleet.description.Operand;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.mqtt.RuleOrder;
import io.defradb.fleet.mqtt.TopicFilter;
import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.RelationSides;
import io.defradb.schema.draft.CollectionDraft;
import io.defradb.text.Quotation;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Reads {@code mqtt} of a fleet's file, and the file of a single node, which has the same keys. */
public final class MqttReader {
  private static final int TOPICS_MAX = 256;

  private MqttReader() {}

  /** Parses the file of a single node. Throws INVALID_ARGUMENT with the line of the first error. */
  public static MqttSource parse(String yaml) {
    YamlValue file = YamlParser.parse(yaml);
    YamlValue entry = file.has("mqtt") && file.map().size() == 1 ? file.get("mqtt") : file;
    entry.allowKeys("broker", "version", "qos", "clientId", "topics");
    MqttSource source = source(entry, (rule, topic) -> {});
    return entry.check(() ->
        source.filled(text -> {
          if (new Operand(text, FieldKind.STRING, false).isVariable()) {
            throw new DefraException(
                ErrorCode.INVALID_ARGUMENT,
                "only a fleet fills the placeholders in " + Quotation.of(text));
          }
          return text;
        }));
  }

  static List<MqttRule> rules(YamlValue entries, List<CollectionDraft> types, Set<String> roles) {
    Set<String> known = new TreeSet<>(roles);
    known.add(Hub.ROLE);
    List<MqttRule> rules = new ArrayList<>();
    for (YamlValue entry : entries.list()) {
      entry.allowKeys("role", "roles", "labels", "broker", "version", "qos", "clientId", "topics");
      MqttSource source = source(entry, (rule, topic) -> check(rule, topic, types));
      Map<String, List<String>> labels = MemberReader.selector(entry.get("labels"));
      boolean hasRoles = entry.has("role") || entry.has("roles");
      YamlValue named = entry.either("role", "roles");
      if (hasRoles && named.list().isEmpty()) {
        throw named.error("role needs a value");
      }
      for (String role :
          hasRoles
              ? named.list().stream().map(it -> it.oneOf("role", known)).toList()
              : List.of("device")) {
        var rule = new MqttRule(role, labels, source);
        if (rules.stream().anyMatch(earlier -> earlier.covers(rule))) {
          throw entry.error(
              "a member has one broker, and an earlier entry selects these members of the role "
                  + role
                  + ": put entries with labels first");
        }
        rules.add(rule);
      }
    }
    return rules;
  }

  private static void check(TopicRule rule, YamlValue topic, List<CollectionDraft> types) {
    List<String> names = types.stream().map(CollectionDraft::name).toList();
    CollectionDraft type =
        types.get(names.indexOf(topic.get("collection").oneOf("collection", names)));
    Map<String, FieldKind> kinds = FilterReader.kinds(type);
    type.fields().stream()
        .filter(it -> it.crdt().isCounter())
        .forEach(it -> kinds.remove(it.name()));
    DocumentIdentity declared = type.identity();
    List<String> key =
        declared.key().stream()
            .map(name -> kinds.containsKey(name) ? name : RelationSides.keyName(name))
            .toList();
    var identity =
        new DocumentIdentity(
            key, declared.generated(), declared.decimals(), declared.logicalTypes());
    topic
        .get("topic")
        .check(() -> {
          rule.check(kinds, identity);
          return rule;
        });
  }

  /** {@code check} receives each rule that has a collection. */
  private static MqttSource source(YamlValue entry, BiConsumer<TopicRule, YamlValue> check) {
    List<TopicRule> topics = new ArrayList<>();
    for (YamlValue topic : entry.get("topics").list()) {
      TopicRule rule = rule(topic);
      if (!rule.collection().isEmpty()) {
        check.accept(rule, topic);
      }
      topics.add(rule);
    }
    if (topics.size() > TOPICS_MAX || topics.stream().allMatch(it -> it.collection().isEmpty())) {
      throw entry
          .get("topics")
          .error("topics needs a rule with a collection, and has at most " + TOPICS_MAX + " rules");
    }
    YamlValue broker = entry.get("broker");
    String url = broker.text();
    if (!url.matches("\\$\\{[^}]*}")) {
      broker.check(() -> MqttSource.address(url.replaceAll("\\$\\{[^}]*}", "1")));
    }
    var source =
        new MqttSource(
            url,
            entry.has("version")
                ? entry.get("version").oneOf("version", MqttSource.VERSIONS)
                : MqttSource.VERSIONS.getFirst(),
            entry.has("qos")
                ? Integer.parseInt(entry.get("qos").oneOf("qos", List.of("1", "2")))
                : 2,
            optional(entry, "clientId"),
            topics);
    entry.get("topics").check(source::subscriptions);
    entry.check(() -> source.filled(MqttReader::requireKnownPlaceholders));
    return source;
  }

  /**
   * Parses either kind of file for a trial. Of a fleet's file it returns the first entry with a
   * rule for a topic, as a member with these labels would get it, and the types of the file.
   */
  public static Trial parseForTrial(String yaml, String topic, Map<String, String> labels) {
    if (!YamlParser.parse(yaml).has("hubs")) {
      return new Trial(parse(yaml), List.of());
    }
    FleetFile file = FleetFile.parse(yaml);
    return file.layout().mqtt().stream()
        .filter(it -> labels.isEmpty() || it.selects(it.role(), labels))
        .map(
            it -> new Trial(it.source(labels.getOrDefault("name", "device"), labels), file.types()))
        .min(Comparator.comparing(it -> new RuleOrder(it.source().topics()).find(topic).isEmpty()))
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.INVALID_ARGUMENT,
                "no entry under mqtt selects a member with these labels"));
  }

  /** The rules to try, and the types that their file declares. */
  public record Trial(MqttSource source, List<CollectionDraft> types) {}

  private static String requireKnownPlaceholders(String text) {
    new Operand(text, FieldKind.STRING, false).sample();
    return text;
  }

  private static TopicRule rule(YamlValue entry) {
    entry.allowKeys(
        "topic",
        "collection",
        "ignore",
        "each",
        "value",
        "fields",
        "set",
        "time",
        "timeZone",
        "epoch",
        "update",
        "newest",
        "optional");
    String topic = entry.get("topic").text();
    entry.get("topic").check(() -> TopicFilter.parse(topic));
    boolean isIgnored = isOn(entry, "ignore");
    if (isIgnored && entry.map().size() > 2) {
      throw entry.error("a rule with ignore has only a topic");
    }
    if (entry.has("value") && entry.has("fields")) {
      throw entry.error("use either value or fields");
    }
    String zone = optional(entry, "timeZone");
    if (!zone.isEmpty()
        && !ZoneId.getAvailableZoneIds().contains(zone)
        && !zone.matches("[-+](0\\d|1[0-4]):[0-5]\\d")) {
      throw entry
          .get("timeZone")
          .error(
              "unknown time zone "
                  + Quotation.of(zone)
                  + ": use a name such as UTC or Europe/Berlin, or an offset such as \"+01:00\"");
    }
    Map<String, String> constants = new TreeMap<>();
    entry.get("set").map().forEach((name, value) -> constants.put(name, value.text()));
    return new TopicRule(
        topic,
        isIgnored ? "" : entry.get("collection").name(),
        optional(entry, "value"),
        entry.has("fields") ? fields(entry.get("fields")) : Map.of(),
        constants,
        optional(entry, "time"),
        zone,
        entry.has("epoch") ? entry.get("epoch").oneOf("unit", TopicRule.EPOCH_UNITS) : "",
        isOn(entry, "update"),
        optional(entry, "each"),
        optional(entry, "newest"),
        isOn(entry, "optional"));
  }

  private static Map<String, String> fields(YamlValue value) {
    Map<String, String> paths = new TreeMap<>();
    if (value.entries() == null) {
      value.list().forEach(name -> paths.put(name.text(), name.text()));
    } else {
      value
          .map()
          .forEach((name, path) ->
              paths.put(
                  name,
                  path.items() == null
                      ? path.text()
                      : path.list().stream()
                          .map(YamlValue::text)
                          .collect(Collectors.joining(TopicRule.OR))));
    }
    if (paths.isEmpty()) {
      throw value.error("fields needs a value");
    }
    return paths;
  }

  private static boolean isOn(YamlValue entry, String key) {
    return entry.has(key) && entry.get(key).oneOf("value", List.of("true", "false")).equals("true");
  }

  private static String optional(YamlValue entry, String key) {
    return entry.has(key) ? entry.get(key).text() : "";
  }
}
