package io.defradb.telemetry;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import io.defradb.logging.Loggers;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * An SLF4J provider that starts Logback without its search for a configuration file, which saves 40
 * ms at startup. {@link NodeLogging} configures it. A system property selects this provider, so the
 * Logback of an application that embeds a node is unaffected.
 */
public final class BareLogback implements SLF4JServiceProvider {
  private static final String API = "2.0.99";

  private final LoggerContext context = new NodeContext();
  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final LogbackMDCAdapter values = new LogbackMDCAdapter();

  @Override
  public ILoggerFactory getLoggerFactory() {
    return context;
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return markers;
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return values;
  }

  @Override
  public String getRequestedApiVersion() {
    return API;
  }

  @Override
  public void initialize() {
    context.setName("default");
    context.setMDCAdapter(values);
    context.start();
  }

  private static final class NodeContext extends LoggerContext implements Loggers.NodeBackend {}
}
