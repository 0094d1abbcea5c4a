package io.defradb.db.retention.policy;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.policy.RetentionPolicy.Option;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.Selector;
import io.defradb.text.Quantities;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a retention policy, which the HTTP API and fleets share. Each caller has its own
 * form of the filter and of the keepers.
 */
@JsonInclude(NON_DEFAULT)
public record PolicyJson(
    @Selector String evictAfter,
    @Selector @Nullable JsonNode filter,
    @Selector String maxSize,
    @Selector String keepHistory,
    List<JsonNode> keepers,
    @Selector long confirmations,
    @Selector String connector,
    boolean acceptLimits,
    boolean dropUnconfirmed,
    boolean writeOnce) {
  /** The names of all fields. */
  public static final List<String> FIELDS =
      Stream.of(PolicyJson.class.getRecordComponents()).map(RecordComponent::getName).toList();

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

  /** Returns the fields of a policy, with its parsed filter. */
  public static PolicyJson of(RetentionPolicy policy, @Nullable JsonNode filter) {
    var history = new StringJoiner(",");
    if (policy.keepCommits() > 0) {
      history.add(Integer.toString(policy.keepCommits()));
    }
    if (policy.keepFor() != null) {
      history.add(Quantities.formatAge(policy.keepFor()));
    }
    return new PolicyJson(
        policy.evictAfter() == null ? "" : Quantities.formatAge(policy.evictAfter()),
        filter,
        policy.maxBytes() > 0 ? Quantities.formatSize(policy.maxBytes()) : "",
        history.toString(),
        policy.keepers().stream().<JsonNode>map(TextNode::new).toList(),
        policy.confirmations(),
        policy.connector(),
        policy.options().contains(Option.ACCEPT_LIMITS),
        policy.options().contains(Option.DROP_UNCONFIRMED),
        policy.options().contains(Option.WRITE_ONCE));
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
