package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.components.ConnectPlugin;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.transforms.Transformation;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every setting of every released plugin has a test in a real worker. The table lists them from the
 * {@link Proves} annotations in this package.
 */
class SettingsTableTest {
  private static List<Proves> table;

  @BeforeAll
  static void read() throws Exception {
    Path folder = Path.of(SettingsTableTest.class.getResource("").toURI());
    List<Proves> rows = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(file -> file.toString().endsWith("Test.class")).toList()) {
        String name = file.getFileName().toString().replace(".class", "");
        Class<?> type = Class.forName(SettingsTableTest.class.getPackageName() + "." + name);
        Stream.of(type.getDeclaredMethods())
            .filter(method -> method.isAnnotationPresent(Test.class))
            .forEach(method -> rows.addAll(List.of(method.getAnnotationsByType(Proves.class))));
      }
    }
    table = rows;
  }

  @ParameterizedTest
  @MethodSource("plugins")
  void everySettingHasATestInAWorkerAndNoTestProvesOneThatIsGone(ConnectPlugin plugin) {
    Set<String> proven =
        table.stream()
            .filter(row -> row.of() == plugin.getClass())
            .flatMap(row -> Arrays.stream(row.value()))
            .collect(Collectors.toCollection(TreeSet::new));
    assertThat(proven).isEqualTo(new TreeSet<>(plugin.config().names()));
  }

  /** Returns the plugins that a worker finds. */
  static List<ConnectPlugin> plugins() {
    List<ConnectPlugin> ours =
        Stream.of(SourceConnector.class, SinkConnector.class, Transformation.class)
            .<ConnectPlugin>flatMap(kind -> ServiceLoader.load(kind).stream().map(p -> p.get()))
            .filter(plugin -> plugin.getClass().getName().startsWith("io.defradb."))
            .toList();
    assertThat(ours).hasSizeGreaterThanOrEqualTo(5);
    return ours;
  }
}
