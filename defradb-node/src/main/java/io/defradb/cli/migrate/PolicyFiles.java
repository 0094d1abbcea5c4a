package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.policy.Policy;
import io.defradb.cli.command.CommandException;
import io.defradb.v019.policy.PolicyText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Installs access control policies on the new node of {@code defradb migrate} from the files given
 * with {@code --policy}, because the old node does not return their texts.
 */
final class PolicyFiles {
  private final List<String> texts;

  private record Known(int number, String id, String text) {}

  PolicyFiles(List<String> texts) {
    this.texts = texts;
  }

  /** Adds the policies that the definitions name, under the same IDs. */
  void add(NodeApi target, JsonNode definitions) {
    Set<String> ids = new LinkedHashSet<>();
    definitions.forEach(definition -> {
      String id = definition.at("/version/Policy/ID").asText("");
      if (!id.isEmpty()) {
        ids.add(id);
      }
    });
    var parser = new PolicyText();
    List<Known> known = new ArrayList<>();
    for (String id : ids) {
      for (String text : texts) {
        Policy.number(text, id, parser).ifPresent(number -> known.add(new Known(number, id, text)));
      }
    }
    known.sort(Comparator.comparing(Known::number)); // nodes assign ascending numbers
    for (Known policy : known) {
      target.postText("/acp/document/policy", "id", policy.id, policy.text);
      ids.remove(policy.id);
    }
    if (!ids.isEmpty() && !texts.isEmpty()) {
      throw new CommandException("no file given with --policy has the text of policy " + ids);
    }
  }
}
