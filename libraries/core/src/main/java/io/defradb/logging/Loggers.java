package io.defradb.logging;

import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the loggers of DefraDB's libraries. In an application, their names begin with {@code
 * io.defradb}, and their messages contain the key-value pairs, which many log formats omit.
 */
public final class Loggers {
  private Loggers() {}

  /**
   * Returns the logger of a component.
   *
   * @param component the name that the node's log shows, such as {@code net} or {@code db}
   */
  public static Logger get(String component) {
    ILoggerFactory backend = LoggerFactory.getILoggerFactory();
    return backend instanceof NodeBackend
        ? backend.getLogger(component)
        : new ApplicationLogger(backend.getLogger("io.defradb." + component));
  }

  /** Marks the backend of a node process, which prints and sanitizes key-value pairs itself. */
  public interface NodeBackend extends ILoggerFactory {}
}
