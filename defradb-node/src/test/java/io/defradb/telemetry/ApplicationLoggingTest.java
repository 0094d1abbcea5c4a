package io.defradb.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.defradb.logging.Loggers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ApplicationLoggingTest {
  private final Logger backend = (Logger) LoggerFactory.getLogger("io.defradb.sample");
  private final ListAppender<ILoggingEvent> events =
      new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
          event.getCallerData(); // the first call reads the stack
          super.append(event);
        }
      };

  @BeforeEach
  void capture() {
    events.start();
    backend.setLevel(Level.INFO);
    backend.setAdditive(false);
    backend.addAppender(events);
  }

  @AfterEach
  void release() {
    backend.detachAppender(events);
  }

  @Test
  void givenValues_whenLogged_thenMessageAndFieldsHaveThemWithoutSecretsOrLineBreaks() {
    Loggers.get("sample")
        .atWarn()
        .addKeyValue("Count", 3)
        .addKeyValue("Error", "{} at http://a:secret@host\nnext")
        .log("Push {} failed", 7);

    ILoggingEvent event = events.list.get(0);
    assertThat(event.getFormattedMessage())
        .isEqualTo("Push 7 failed Count=3 Error=\"{} at http://***@host\\nnext\"");
    assertThat(event.getKeyValuePairs())
        .extracting(pair -> pair.value)
        .containsExactly(3, "{} at http://***@host\\nnext");
  }

  @Test
  void givenEitherStyleOfCall_whenLogged_thenLevelCauseAndCallerAreKept() {
    var log = Loggers.get("sample");
    var cause = new IllegalStateException("disk");

    log.debug("hidden");
    log.error("Write {} failed", 1, cause);
    log.atError().setCause(cause).log("Write {} failed", 1);

    assertThat(events.list)
        .hasSize(2)
        .allSatisfy(event -> {
          assertThat(event).hasToString("[ERROR] Write 1 failed");
          assertThat(event.getThrowableProxy().getMessage()).isEqualTo("disk");
          assertThat(event.getCallerData()[0].getClassName()).isEqualTo(getClass().getName());
        });
  }
}
