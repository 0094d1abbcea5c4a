package io.defradb.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;

/**
 * Formats a Logback event as one line of the node's log output, without the line terminator. Called
 * by one thread at a time.
 */
interface LogLine {
  String print(ILoggingEvent event, String loggerName);
}
