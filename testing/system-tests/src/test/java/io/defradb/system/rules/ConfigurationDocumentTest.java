package io.defradb.system.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.sink.DefraSinkConnector;
import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.connect.source.transform.ExtractNewDocumentState;
import io.defradb.connect.source.transform.OutboxRouter;
import io.defradb.connect.source.transform.VerifyCommit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.junit.jupiter.api.Test;

/** Generates the pages that list the connectors' settings, and compares them with the manual. */
class ConfigurationDocumentTest {
  private static final Path HOME =
      Path.of(System.getProperty("defradb.home", "../..")).toAbsolutePath().normalize();

  @Test
  void theSourceChapterSaysWhatTheCodeSays() throws IOException {
    List<Transformation<SourceRecord>> transforms =
        List.of(new ExtractNewDocumentState<>(), new OutboxRouter<>(), new VerifyCommit<>());
    var text = new StringBuilder(chapter("source", new DefraSourceConnector().config()));
    for (Transformation<SourceRecord> transform : transforms) {
      String title = "Transform " + transform.getClass().getSimpleName();
      text.append(section(title, transform.config().configKeys().values()));
    }
    compare("source", text.toString());
  }

  @Test
  void theSinkChapterSaysWhatTheCodeSays() throws IOException {
    compare("sink", chapter("sink", new DefraSinkConnector().config()));
  }

  private static void compare(String name, String made) throws IOException {
    Path proposed = HOME.resolve("testing/system-tests/target/settings-" + name + ".md");
    Files.writeString(proposed, made);
    Path kept = HOME.resolve("docs/connect/settings-" + name + ".md");
    assertThat(Files.readString(kept))
        .as("copy %s to %s", HOME.relativize(proposed), HOME.relativize(kept))
        .isEqualTo(made);
  }

  private static String chapter(String name, ConfigDef def) {
    var text =
        new StringBuilder(
            "# Settings of the "
                + name
                + " connector\n\nThe connector's own settings. Kafka Connect adds others, such as"
                + " `tasks.max` and `errors.tolerance`.\n");
    if (name.equals("sink")) {
      text.append(
          "\nOptional settings that begin with `admin.` [recognize a new topic](sink.md#recognizing-a-new-topic).\n");
    }
    for (String group : def.groups()) {
      List<ConfigDef.ConfigKey> keys =
          def.configKeys().values().stream()
              .filter(key -> group.equals(key.group))
              .sorted(Comparator.comparingInt(key -> key.orderInGroup))
              .toList();
      text.append(section(group, keys));
    }
    return text.toString();
  }

  private static String section(String title, Collection<ConfigDef.ConfigKey> keys) {
    var text =
        new StringBuilder("\n## ")
            .append(title)
            .append(
                "\n\n| key | type | default | values | importance | meaning |\n|---|---|---|---|---|---|\n");
    for (ConfigDef.ConfigKey key : keys) {
      text.append("| `")
          .append(key.name)
          .append("` | ")
          .append(key.type.toString().toLowerCase(Locale.ROOT));
      text.append(" | ")
          .append(shownDefault(key))
          .append(" | ")
          .append(key.validator == null ? "" : escaped(key.validator.toString()));
      text.append(" | ").append(key.importance.toString().toLowerCase(Locale.ROOT));
      text.append(" | ").append(escaped(key.documentation)).append(" |\n");
    }
    return text.toString();
  }

  private static String shownDefault(ConfigDef.ConfigKey key) {
    if (!key.hasDefault()) {
      return "required";
    }
    String shown =
        key.type == ConfigDef.Type.PASSWORD
            ? ""
            : key.defaultValue instanceof Class<?> type
                ? type.getSimpleName()
                : String.valueOf(key.defaultValue);
    return shown.isEmpty() || shown.equals("[]") ? "empty" : "`" + shown + "`";
  }

  private static String escaped(String text) {
    return text.replace("|", "\\|").replace("<", "&lt;");
  }
}
