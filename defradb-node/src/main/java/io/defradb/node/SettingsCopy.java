package io.defradb.node;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Locale;
import java.util.Set;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Reads a node's configuration file for a backup. */
final class SettingsCopy {
  private SettingsCopy() {}

  /**
   * Returns the YAML without comments and without settings whose names end with "secret".
   *
   * @param isLoginRequired adds that setting, which can come from a flag or a variable, so that a
   *     restored node is not open
   */
  static String withoutSecrets(Path file, boolean isLoginRequired) {
    try {
      var yaml = new Yaml();
      Node parsed =
          Files.exists(file) ? yaml.compose(new StringReader(TextEncoding.read(file))) : null;
      MappingNode root =
          parsed instanceof MappingNode map
              ? map
              : new MappingNode(Tag.MAP, new ArrayList<>(), FlowStyle.BLOCK);
      removeSecrets(root, Collections.newSetFromMap(new IdentityHashMap<>()));
      if (isLoginRequired) {
        root.getValue()
            .add(new NodeTuple(yaml.represent("api.require-auth"), yaml.represent(true)));
      }
      if (root.getValue().isEmpty()) {
        return "";
      }
      var text = new StringWriter();
      yaml.serialize(root, text);
      return text.toString();
    } catch (IOException | YAMLException e) { // the parser's message would quote the file
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "the configuration file cannot be read", "File", file);
    }
  }

  private static void removeSecrets(Node node, Set<Node> seen) {
    if (node instanceof MappingNode map && seen.add(node)) {
      map.getValue()
          .removeIf(
              entry ->
                  entry.getKeyNode() instanceof ScalarNode key
                      && key.getValue().toLowerCase(Locale.ROOT).endsWith("secret"));
      map.getValue().forEach(entry -> removeSecrets(entry.getValueNode(), seen));
    }
  }
}
