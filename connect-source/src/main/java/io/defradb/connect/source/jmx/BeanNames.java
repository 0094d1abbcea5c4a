package io.defradb.connect.source.jmx;

import java.util.Map;
import java.util.Set;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/**
 * Builds the JMX object names of a Kafka source task's MBeans, in Debezium's pattern but in their
 * own domain. Immutable.
 *
 * @param server topic prefix
 * @param task number of the task within the connector
 * @param tags additional tags set by the operator
 */
public record BeanNames(String server, int task, Map<String, String> tags) {
  /** The keys of every name, which tags must not use. */
  public static final Set<String> OWN_KEYS = Set.of("type", "context", "server", "task");

  /**
   * Returns {@code io.defradb:type=<type>,context=<context>,server=<prefix>,task=<number>} with the
   * tags.
   */
  public ObjectName of(String type, String context) {
    var text =
        new StringBuilder("io.defradb:type=" + type + ",context=" + context + ",server=")
            .append(quoted(server))
            .append(",task=")
            .append(task);
    tags.forEach((name, value) -> text.append(',').append(name).append('=').append(quoted(value)));
    try {
      return new ObjectName(text.toString());
    } catch (MalformedObjectNameException e) {
      throw new IllegalArgumentException("not an MBean name: " + text, e);
    }
  }

  private static String quoted(String text) {
    return text.matches("[\\w.-]+") ? text : ObjectName.quote(text);
  }
}
