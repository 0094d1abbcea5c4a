package io.defradb.db.retention.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.policy.RetentionPolicy.Option;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import io.defradb.text.Quantities;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts retention policies from and to the fields that the HTTP API and fleets share. Each
 * caller has its own form of the filter and of the keepers.
 */
public final class PolicyJson {
  /** The fields of a policy. */
  public static final JsonShape SHAPE =
      JsonShape.of("policy")
          .text("evictAfter")
          .with("filter", JsonShape.OBJECT_OR_TEXT)
          .text("maxSize")
          .text("keepHistory")
          .with("keepers", new JsonType.ListOf(JsonShape.OBJECT_OR_TEXT))
          .integer("confirmations")
          .text("connector")
          .flag("acceptLimits")
          .flag("dropUnconfirmed")
          .flag("writeOnce");

  /** The names of all fields. */
  public static final List<String> FIELDS = SHAPE.names();

  private PolicyJson() {}

  /** Reads a policy. Numbers and booleans may be strings. Throws INVALID_ARGUMENT. */
  public static RetentionPolicy read(JsonNode json, String filter, List<String> keepers) {
    int commits = 0;
    Duration keepFor = null;
    for (String part :
        text(json, "keepHistory").map(all -> List.of(all.split(", ?", -1))).orElse(List.of())) {
      boolean isCount = part.matches("-?\\d+");
      require(
          isCount ? commits == 0 : keepFor == null,
          "keepHistory has at most one number and one age");
      if (isCount) {
        commits = count("keepHistory", part);
      } else {
        keepFor = Quantities.parseAge(part);
      }
    }
    Set<Option> options = EnumSet.noneOf(Option.class);
    for (Option option : Option.values()) {
      String value = text(json, name(option)).orElse("false");
      require(value.matches("true|false"), name(option) + " must be true or false");
      if (value.equals("true")) {
        options.add(option);
      }
    }
    Optional<Long> size = text(json, "maxSize").map(Quantities::parseSize);
    require(size.orElse(1L) > 0, "the size must be at least 1 MB");
    return new RetentionPolicy(
        text(json, "evictAfter").map(Quantities::parseAge).orElse(null),
        filter,
        size.orElse(0L),
        commits,
        keepFor,
        keepers,
        text(json, "confirmations").map(value -> count("confirmations", value)).orElse(0),
        text(json, "connector").orElse(""),
        options);
  }

  /** Writes the fields that are set, without the filter. */
  public static ObjectNode write(RetentionPolicy policy) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    if (policy.evictAfter() != null) {
      json.put("evictAfter", Quantities.formatAge(policy.evictAfter()));
    }
    if (policy.maxBytes() > 0) {
      json.put("maxSize", Quantities.formatSize(policy.maxBytes()));
    }
    if (policy.keepFor() != null) {
      json.put(
          "keepHistory",
          (policy.keepCommits() > 0 ? policy.keepCommits() + "," : "")
              + Quantities.formatAge(policy.keepFor()));
    } else if (policy.keepCommits() > 0) {
      json.put("keepHistory", Integer.toString(policy.keepCommits()));
    }
    policy.keepers().forEach(keeper -> json.withArrayProperty("keepers").add(keeper));
    if (policy.confirmations() > 0) {
      json.put("confirmations", policy.confirmations());
    }
    if (!policy.connector().isEmpty()) {
      json.put("connector", policy.connector());
    }
    policy.options().stream().sorted().forEach(option -> json.put(name(option), true));
    return json;
  }

  private static String name(Option option) {
    return switch (option) {
      case ACCEPT_LIMITS -> "acceptLimits";
      case DROP_UNCONFIRMED -> "dropUnconfirmed";
      case WRITE_ONCE -> "writeOnce";
    };
  }

  private static Optional<String> text(JsonNode json, String name) {
    if (!json.hasNonNull(name)) {
      return Optional.empty();
    }
    String text = json.get(name).asText().strip();
    require(!text.isEmpty(), name + " needs a single value");
    return Optional.of(text);
  }

  private static int count(String name, String text) {
    require(text.matches("[1-9]\\d{0,8}"), name + " must be between 1 and 999999999");
    return Integer.parseInt(text);
  }

  private static void require(boolean isValid, String message) {
    if (!isValid) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, message);
    }
  }
}
