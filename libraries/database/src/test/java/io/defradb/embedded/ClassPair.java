package io.defradb.embedded;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A random class in two versions, with random objects of both as JSON. */
final class ClassPair {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  final String name;
  private final Random random;
  private final boolean isRecord;
  private final boolean isTop;
  private final List<Member> members = new ArrayList<>();

  private enum Kind {
    TEXT("String", "String", "\"kg\""),
    NUMBER("int", "long", "7"),
    FLAG("boolean", "boolean", "true"),
    BOXED("Double", "Double", "1.5"),
    STATE("State1", "State2", "State2.B"),
    TAGS("List<String>", "List<String>", "new ArrayList<>()"),
    OBJECT("%s1", "%s2", "null"),
    LIST("List<%s1>", "List<%s2>", "new ArrayList<>()"),
    MAP("Map<String, %s1>", "Map<String, %s2>", "new HashMap<>()");

    final String first;
    final String second;
    final String initial;

    Kind(String first, String second, String initial) {
      this.first = first;
      this.second = second;
      this.initial = initial;
    }
  }

  private enum Change {
    KEPT,
    ADDED,
    INITIALIZED,
    REMOVED,
    RENAMED
  }

  private record Member(String name, Kind kind, Change change, @Nullable ClassPair nested) {
    boolean isIn(int version) {
      return version == 1
          ? change != Change.ADDED && change != Change.INITIALIZED
          : change != Change.REMOVED;
    }

    String nameIn(int version) {
      return version == 2 && change == Change.RENAMED ? name + "New" : name;
    }
  }

  ClassPair(String name, Random random, int depth) {
    this.name = name;
    this.random = random;
    this.isRecord = random.nextBoolean();
    this.isTop = depth == 0;
    for (int i = 2 + random.nextInt(4); i > 0; i--) {
      Kind kind = Kind.values()[random.nextInt(depth < 2 ? Kind.values().length : 6)];
      Change change =
          random.nextInt(3) == 0 ? Change.KEPT : Change.values()[random.nextInt(isTop ? 5 : 4)];
      members.add(
          new Member(
              "p" + i,
              kind,
              change,
              kind.first.contains("%")
                  ? new ClassPair(name + "n" + i + "v", random, depth + 1)
                  : null));
    }
  }

  /** Returns the declarations of the class and its nested classes in a version. */
  String source(int version) {
    List<String> properties =
        new ArrayList<>(List.of((isTop ? "@Id " : "") + "String key", "String title"));
    var nested = new StringBuilder();
    for (Member member : members) {
      if (member.isIn(version)) {
        String type =
            (version == 1 ? member.kind.first : member.kind.second)
                .replace("%s", member.nested == null ? "" : member.nested.name);
        String alias =
            member.nameIn(version).equals(member.name)
                ? ""
                : "@JsonAlias(\"" + member.name + "\") ";
        properties.add(
            alias
                + type
                + " "
                + member.nameIn(version)
                + (member.change == Change.INITIALIZED && !isRecord
                    ? " = " + member.kind.initial
                    : ""));
        nested.append(member.nested == null ? "" : member.nested.source(version));
      }
    }
    return nested
        + "@CollectionName(\""
        + name
        + "\") public static "
        + (isRecord
            ? "record " + name + version + "(" + String.join(", ", properties) + ") {}\n"
            : "class "
                + name
                + version
                + " { public "
                + String.join("; public ", properties)
                + "; }\n");
  }

  ObjectNode object(int version) {
    ObjectNode object =
        JSON.objectNode().put("key", "k" + random.nextLong()).put("title", "t" + random.nextInt());
    members.stream()
        .filter(it -> it.isIn(version))
        .forEach(it ->
            object.set(
                it.nameIn(version), random.nextInt(4) == 0 ? JSON.nullNode() : value(it, version)));
    return object;
  }

  private JsonNode value(Member member, int version) {
    Supplier<JsonNode> nested = () -> Objects.requireNonNull(member.nested).object(version);
    return switch (member.kind) {
      case TEXT -> JSON.textNode("x".repeat(random.nextInt(3)));
      case NUMBER -> JSON.numberNode(random.nextInt(-1, 3));
      case FLAG -> JSON.booleanNode(random.nextBoolean());
      case BOXED -> JSON.numberNode(random.nextInt(4) / 2.0);
      case STATE -> JSON.textNode(List.of("A", "B", "C").get(random.nextInt(1 + version)));
      case TAGS -> JSON.arrayNode().add("tag" + random.nextInt(3));
      case OBJECT -> nested.get();
      case LIST ->
          JSON.arrayNode().addAll(Stream.generate(nested).limit(random.nextInt(4)).toList());
      case MAP -> JSON.objectNode().set("entry", nested.get());
    };
  }

  /** Returns the properties of version 2 that a filter can compare. */
  List<String> scalars() {
    return members.stream()
        .filter(it -> it.isIn(2) && it.nested == null)
        .map(it -> it.nameIn(2))
        .toList();
  }
}
