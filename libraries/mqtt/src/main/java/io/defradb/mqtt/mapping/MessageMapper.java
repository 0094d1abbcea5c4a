package io.defradb.mqtt.mapping;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules of a source, checked against the active types. Immutable. */
public final class MessageMapper {
  private final List<TopicMapping> mappings = new ArrayList<>();

  /**
   * Throws INVALID_CONFIG if a rule does not fit its type. No message should then be acknowledged.
   *
   * @param owner owns the protected documents
   */
  public MessageMapper(MqttSource source, Catalog catalog, Principal owner) {
    for (TopicRule rule : source.topics()) {
      try {
        mappings.add(
            new TopicMapping(
                rule,
                rule.collection().isEmpty() ? null : type(rule.collection(), catalog, owner)));
      } catch (DefraException unfit) {
        throw new DefraException(
            ErrorCode.INVALID_CONFIG,
            "the rule for " + rule.topic() + " does not fit: " + unfit.getMessage());
      }
    }
  }

  private static CollectionVersion type(String name, Catalog catalog, Principal owner) {
    CollectionVersion type =
        catalog
            .activeByName(name)
            .orElseThrow(
                () ->
                    new DefraException(
                        ErrorCode.COLLECTION_NOT_FOUND, "the node has no type " + name));
    type.requireNoView();
    if (type.policy() != null && owner.isAnonymous()) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "the documents of " + name + " would be public, because the node has no identity");
    }
    return type;
  }

  /** Returns the first mapping that matches a topic; {@code null} = none. */
  public @Nullable TopicMapping find(String topic) {
    for (TopicMapping mapping : mappings) {
      if (mapping.matches(topic)) {
        return mapping;
      }
    }
    return null;
  }
}
