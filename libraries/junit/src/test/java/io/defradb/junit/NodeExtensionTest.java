package io.defradb.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.embedded.EmbeddedDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

class NodeExtensionTest {
  private static final String TYPES = "type Lake { name: String }";
  private static final String CREATE = "mutation { create_Lake(input: {name: \"%s\"}) { name } }";

  /** Creates a document and returns the number of all. */
  private static int create(NodeExtension node, String name) throws InterruptedException {
    node.client().graphql(CREATE.formatted(name), Map.of());
    return node.client().graphql("{ Lake { name } }", Map.of()).path("Lake").size();
  }

  @Nested
  @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
  class StaticField {
    @RegisterExtension static final NodeExtension SHARED = NodeExtension.withTypes(TYPES);

    @Test
    @Order(1)
    void givenAStaticField_whenADocumentIsCreated_thenItIsStored() throws Exception {
      assertThat(create(SHARED, "Baikal")).isEqualTo(1);
    }

    @Test
    @Order(2)
    void givenAStaticField_whenAnotherTestRuns_thenItFindsTheDocument() throws Exception {
      assertThat(create(SHARED, "Ladoga")).isEqualTo(2);
    }

    @Nested
    class Inner {
      @Test
      void givenANestedClass_whenItsTestRuns_thenItFindsTheDocuments() throws Exception {
        assertThat(create(SHARED, "Onega")).isEqualTo(3);
      }
    }
  }

  @Nested
  class InstanceField {
    @RegisterExtension final NodeExtension own = NodeExtension.withTypes(TYPES);
    @RegisterExtension final NodeExtension empty = NodeExtension.create();

    @Test
    void givenAnInstanceField_whenADocumentIsCreated_thenItIsAlone() throws Exception {
      assertThat(create(own, "Baikal")).isEqualTo(1);
    }

    @Test
    void givenAnInstanceField_whenAnotherTestRuns_thenItHasANewNode() throws Exception {
      assertThat(create(own, "Ladoga")).isEqualTo(1);
    }

    @Test
    void givenTwoFields_thenEachHasItsNode() throws Exception {
      assertThat(own.url()).isNotEqualTo(empty.url());
      assertThatThrownBy(() -> create(empty, "Baikal")).hasMessageContaining("Lake");
    }
  }

  @Test
  void givenNoRegistration_whenTheAddressIsRead_thenTheMessageSaysWhatIsMissing() {
    assertThatThrownBy(() -> NodeExtension.create().url())
        .hasMessageContaining("RegisterExtension");
  }

  @Nested
  class PeerPort {
    @RegisterExtension final NodeExtension hub = NodeExtension.withTypes(TYPES).withPeerPort();

    @Test
    void givenAPeerPort_whenADatabaseSyncs_thenItHasTheDocuments() throws Exception {
      create(hub, "Baikal");
      try (var database = EmbeddedDatabase.builder().open()) {
        database.addSchema(TYPES);
        database
            .sync()
            .with(hub.peerAddress())
            .pull("Lake")
            .start()
            .awaitSynced(Duration.ofMinutes(1));

        assertThat(database.execute("{ Lake { name } }").data().toString()).contains("Baikal");
      }
    }
  }

  @Test
  void givenThePageOfTheModule_thenItsExampleIsTheTestThatRuns() throws Exception {
    String example = Files.readString(Path.of("src/test/java/com/example/OrdersTest.java"));
    assertThat(Files.readString(Path.of("README.md")))
        .contains("```java\n" + example.substring(example.indexOf("import")) + "```");
  }
}
