package io.defradb.connect.iceberg;

import java.lang.reflect.Proxy;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the {@link LoggerFactory} in the plugin's copies of Iceberg and Hadoop, which log
 * several lines for each commit. Their level INFO becomes DEBUG. Setting the levels instead would
 * also silence the other plugins of the worker.
 */
public final class LibraryLoggers {
  /** The warnings of every start, about features that the connector does not use. */
  private static final List<String> NEEDLESS =
      List.of("Unable to load native-hadoop", "JDBC catalog is initialized without view support");

  private LibraryLoggers() {}

  public static Logger getLogger(Class<?> type) {
    return getLogger(type.getName());
  }

  public static Logger getLogger(String name) {
    Logger real = LoggerFactory.getLogger(name);
    return (Logger)
        Proxy.newProxyInstance(
            Logger.class.getClassLoader(),
            new Class<?>[] {Logger.class},
            (proxy, method, arguments) -> {
              boolean isLowered =
                  method.getName().equals("info")
                      || (method.getName().equals("warn")
                          && NEEDLESS.stream().anyMatch(String.valueOf(arguments[0])::startsWith));
              return (isLowered
                      ? Logger.class.getMethod("debug", method.getParameterTypes())
                      : method)
                  .invoke(real, arguments);
            });
  }
}
