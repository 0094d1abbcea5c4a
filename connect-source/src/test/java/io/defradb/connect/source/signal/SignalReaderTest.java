package io.defradb.connect.source.signal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignalReaderTest {
  private static final String PAUSE =
      "{\"id\":\"2\",\"type\":\"pause-snapshot\",\"data\":{\"data-collections\":[\"User\"]}}\n";

  @TempDir Path folder;

  @Test
  void givenAFile_whenLinesAreAppended_thenEachSignalIsReceivedOnceAndMistakesAreIgnored()
      throws Exception {
    Path file = Files.writeString(folder.resolve("signals"), PAUSE);
    try (var channel = new FileChannel(file)) {
      assertThat(channel.poll()).isEmpty();
      Files.writeString(file, "{\"type\":", StandardOpenOption.APPEND);
      assertThat(channel.poll()).isEmpty();
      Files.writeString(file, "\"unknown\"}\n" + PAUSE, StandardOpenOption.APPEND);
      List<String> lines = channel.poll();
      assertThat(lines).hasSize(2);
      assertThat(Signal.parse(lines.get(0))).isEmpty();
      assertThat(Signal.parse("no JSON")).isEmpty();
      assertThat(Signal.parse(lines.get(1)))
          .contains(
              new Signal(
                  "2",
                  Signal.Type.PAUSE_SNAPSHOT,
                  List.of("User"),
                  "",
                  Map.of(),
                  NamedDocuments.NONE));
      assertThat(channel.poll()).isEmpty();
    }
  }

  @Test
  void givenAMarkAndAnotherEncoding_whenLinesAreAppended_thenEverySignalIsRead() throws Exception {
    Path file = Files.writeString(folder.resolve("signals"), "");
    try (var channel = new FileChannel(file)) {
      Files.writeString(file, "\ufeff" + PAUSE);
      assertThat(channel.poll()).containsExactly(PAUSE.strip());
      Files.writeString(
          file, "{\"id\":\"ü\"}\n", StandardCharsets.ISO_8859_1, StandardOpenOption.APPEND);
      assertThat(channel.poll()).hasSize(1);
      Files.writeString(file, PAUSE, StandardOpenOption.APPEND);
      assertThat(channel.poll()).containsExactly(PAUSE.strip());
    }
  }

  /**
   * Windows' editors and shells call it Unicode, and its shell appends this encoding to any file.
   */
  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void givenAFileInUtf16_whenLinesAreAppended_thenEachSignalIsReceivedOnce(String encoding)
      throws Exception {
    Charset charset = Charset.forName(encoding);
    Path file = Files.writeString(folder.resolve("signals"), "");
    try (var channel = new FileChannel(file)) {
      Files.writeString(file, "\ufeff" + PAUSE + PAUSE, charset);
      assertThat(channel.poll()).containsExactly(PAUSE.strip(), PAUSE.strip());
      Files.writeString(file, "{\"type\":", charset, StandardOpenOption.APPEND);
      assertThat(channel.poll()).isEmpty();
      Files.writeString(file, "1}\r\n", charset, StandardOpenOption.APPEND);
      assertThat(channel.poll()).containsExactly("{\"type\":1}");
      Files.writeString(file, PAUSE, StandardOpenOption.APPEND);
      assertThat(channel.poll()).containsExactly(PAUSE.strip());
    }
  }

  @Test
  void
      givenMembersOfOthersSignals_whenParsed_thenABlockingSnapshotIsOneAndAConditionIsPassedOver() {
    String signal =
        """
        {"id":"3","type":"execute-snapshot","data":{"data-collections":["User"],%s}}\
        """;
    assertThat(Signal.parse(signal.formatted("\"type\":\"BLOCKING\"")))
        .contains(
            new Signal(
                "3",
                Signal.Type.EXECUTE_SNAPSHOT,
                List.of("User"),
                "",
                Map.of(),
                NamedDocuments.NONE));
    assertThat(Signal.parse(signal.formatted("\"additional-conditions\":[]"))).isPresent();
    assertThat(Signal.parse(signal.formatted("\"additional-conditions\":[{\"filter\":\"n=1\"}]")))
        .isEmpty();
    String condition = "{\"data-collection\":\"User\",\"filter\":\"{\\\"n\\\":{}}\"}";
    assertThat(
            Signal.parse(signal.formatted("\"additional-conditions\":[" + condition + "]"))
                .orElseThrow()
                .conditions())
        .hasToString("{User=[{\"n\":{}}]}");
    assertThat(Signal.parse(signal.formatted("\"additional-condition\":\"n=1\""))).isEmpty();
  }

  @Test
  void givenOneCollectionWithoutAList_whenParsed_thenItIsMeantAndNotAll() {
    String signal =
        "{\"id\":\"4\",\"type\":\"execute-snapshot\",\"data\":{\"data-collections\":\"User\"}}";
    assertThat(Signal.parse(signal))
        .contains(
            new Signal(
                "4",
                Signal.Type.EXECUTE_SNAPSHOT,
                List.of("User"),
                "",
                Map.of(),
                NamedDocuments.NONE));
  }

  @Test
  void givenJmx_whenASignalIsCalled_thenItIsReceived() throws Exception {
    requireJmxReceived(Set.of("jmx"));
  }

  @Test
  void givenABrokerWhoseNameIsUnknown_whenASignalComesByAnotherChannel_thenItIsReceived()
      throws Exception {
    requireJmxReceived(Set.of("kafka", "jmx"));
  }

  @Test
  void givenAChannelThatCannotBeOpenedYet_whenTriedAgain_thenItIsReceivedAfterAPause()
      throws Exception {
    Path file = Files.writeString(folder.resolve("late"), "");
    List<String> tries = new ArrayList<>();
    Supplier<SignalChannel> opener =
        () -> {
          tries.add("one");
          if (tries.size() == 1) {
            throw new KafkaException("no such broker");
          }
          return new FileChannel(file);
        };
    try (var channel = new LazyChannel(opener, Duration.ZERO)) {
      assertThatThrownBy(channel::poll).hasMessage("no such broker");
      channel.acknowledge();
      assertThat(channel.poll()).isEmpty();
      Files.writeString(file, PAUSE);
      assertThat(channel.poll()).hasSize(1);
    }
    assertThat(tries).hasSize(2);
    tries.clear();
    try (var channel = new LazyChannel(opener, Duration.ofDays(1))) {
      assertThatThrownBy(channel::poll).hasMessage("no such broker");
      assertThat(channel.poll()).as("amid the pause").isEmpty();
    }
    assertThat(tries).hasSize(1);
  }

  private void requireJmxReceived(Set<String> channels) throws Exception {
    var settings =
        new SignalSettings(
            channels,
            "p",
            "signals",
            "nowhere.invalid:9092",
            Map.of(),
            folder.resolve("none"),
            Duration.ofMillis(10));
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    var name = new ObjectName("io.defradb:type=signal,server=\"p\",reader=\"test\"");
    try (var reader = new SignalReader(settings, "test")) {
      await().until(() -> server.isRegistered(name));
      String[] types = new String[] {"java.lang.String", "java.lang.String", "java.lang.String"};
      server.invoke(name, "signal", new Object[] {"1", "execute-snapshot", null}, types);
      List<Signal> received = new ArrayList<>();
      await()
          .until(() -> {
            received.addAll(reader.take());
            return !received.isEmpty();
          });
      assertThat(received)
          .containsExactly(
              new Signal(
                  "1", Signal.Type.EXECUTE_SNAPSHOT, List.of(), "", Map.of(), NamedDocuments.NONE));
    }
    await().until(() -> !server.isRegistered(name));
  }
}
