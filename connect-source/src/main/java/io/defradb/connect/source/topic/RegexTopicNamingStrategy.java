package io.defradb.connect.source.topic;

import io.defradb.api.PublicApi;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.config.ConfigException;

/**
 * Names the source connector's Kafka topics by applying a regular expression replacement to the
 * default names. A name from {@link CollectionTopicNamingStrategy} that matches {@code topic.regex}
 * completely becomes {@code topic.replacement}, in which {@code $1} stands for the first group. So
 * several collections can share a topic.
 */
@PublicApi
public final class RegexTopicNamingStrategy extends CollectionTopicNamingStrategy {
  private Pattern regex = Pattern.compile("");
  private String replacement = "";

  @Override
  public void configure(Map<String, ?> settings) {
    super.configure(settings);
    String given = text(settings, "topic.regex");
    replacement = text(settings, "topic.replacement");
    if (given.isEmpty() || replacement.isEmpty()) {
      throw new ConfigException(
          "topic.naming.strategy needs topic.regex and topic.replacement, and one is empty");
    }
    try {
      regex = Pattern.compile(given);
    } catch (PatternSyntaxException e) {
      throw new ConfigException("topic.regex", given, e.getMessage());
    }
  }

  @Override
  public String dataChangeTopic(String collection) {
    String name = super.dataChangeTopic(collection);
    var matcher = regex.matcher(name);
    if (!matcher.matches()) {
      return name;
    }
    var renamed = new StringBuilder();
    matcher.appendReplacement(renamed, replacement); // once: replaceAll finds .* again at the end
    return renamed.toString();
  }
}
