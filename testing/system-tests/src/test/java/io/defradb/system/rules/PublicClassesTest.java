package io.defradb.system.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.api.PublicApi;
import io.defradb.node.DefraNode;
import io.defradb.node.DefraNodeBuilder;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import javassist.NotFoundException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The types of the {@link PublicApi} expose only each other. */
@Tag("slow")
class PublicClassesTest {
  private static final String CLASS_PATH =
      System.getProperty("java.class.path") + File.pathSeparator + IcebergPlugin.CLASSES;

  @Test
  void givenTheMarkedTypes_whenCollected_thenTheyExposeNoUnmarkedType() throws Exception {
    assertThat(collectMarked().names())
        .contains(DefraNode.class.getName(), IcebergPlugin.CONNECTOR);
  }

  @Test
  void givenATypeThatReturnsAnother_whenCollectedAlone_thenTheExposingMethodIsNamed()
      throws Exception {
    String node = DefraNode.class.getName();

    assertThat(PublicClasses.collect(CLASS_PATH, List.of(node)).exposed())
        .containsEntry(DefraNodeBuilder.class.getName(), node + ".builder");
  }

  /** Collects the public API, and fails if it exposes another type of the product. */
  private static PublicClasses collectMarked() throws IOException, NotFoundException {
    Set<String> marked = MarkedTypes.find(CLASS_PATH);
    marked.add(IcebergPlugin.CONNECTOR); // its module does not depend on the annotation's library
    PublicClasses classes = PublicClasses.collect(CLASS_PATH, marked);
    assertThat(classes.exposed())
        .as("types without @PublicApi that the API exposes; hide the declaration, or mark the type")
        .isEmpty();
    return classes;
  }
}
