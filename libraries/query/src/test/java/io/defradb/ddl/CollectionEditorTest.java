package io.defradb.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.acp.DocumentAccess;
import io.defradb.db.BlockMerger;
import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.graphql.sdl.SdlReader;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.IndexRequest;
import io.defradb.schema.draft.NewCollections;
import io.defradb.schema.rule.PolicyCheck;
import io.defradb.schema.rule.SchemaValidator;
import io.defradb.v019.schema.CollectionJson;
import io.defradb.v019.schema.DefinitionJson;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CollectionEditorTest {
  private static final String ADD_EMAIL =
      "[{\"op\":\"add\",\"path\":\"/User/Fields/-\","
          + "\"value\":{\"Name\":\"email\",\"Kind\":\"String\"}}]";

  private final CollectionEditor editor = new CollectionEditor();
  private final FakeCatalog catalog = new FakeCatalog();
  private final Transaction transaction = transactionOn(catalog);

  @Test
  void givenAnSdlWithOneError_whenAdded_thenNothingIsStored() {
    assertThatThrownBy(() -> editor.add(transaction, "type A { a: Int } type B { b: Nope }"))
        .isInstanceOf(DefraException.class);
    assertThat(catalog.all()).isEmpty();
  }

  @Test
  void givenTheNameOfATypeThatEveryNodeHas_whenAdded_thenItIsRefused() {
    for (String name : List.of("Int", "Query", "Commit", "__Schema")) {
      assertThatThrownBy(() -> editor.add(transaction, "type " + name + " { a: Int }"))
          .hasMessage("schema type already exists. Name: " + name);
    }
  }

  @Test
  void givenAPatchThatIsMadeActive_whenPatched_thenOnlyTheNewVersionIsActive() {
    editor.add(transaction, "type User { name: String }");

    editor.patchSchemas(transaction, ADD_EMAIL, null, true);

    assertThat(catalog.all()).hasSize(2);
    assertThat(catalog.active())
        .singleElement()
        .satisfies(version -> assertThat(version.field("email")).isPresent());
  }

  @Test
  void givenTwoVersions_whenGoingBackToTheFirst_thenNoOtherStaysActive() {
    CollectionVersion first = editor.add(transaction, "type User { name: String }").get(0);
    editor.patchSchemas(transaction, ADD_EMAIL, null, true);

    editor.activate(transaction, first.versionId());

    assertThat(catalog.active())
        .extracting(CollectionVersion::versionId)
        .containsExactly(first.versionId());
  }

  @Test
  void givenAnInactiveVersion_whenRequestedByItsId_thenItIsFound() {
    editor.add(transaction, "type User { name: String }");
    editor.patchSchemas(transaction, ADD_EMAIL, null, false);
    String inactive =
        catalog.all().stream()
            .filter(version -> !version.isActive())
            .map(CollectionVersion::versionId)
            .findFirst()
            .orElseThrow();

    assertThat(editor.find(transaction, new CollectionFilter(null, inactive, null, false)))
        .hasSize(1);
    assertThat(editor.find(transaction, new CollectionFilter(null, null, null, false))).hasSize(1);
    assertThat(editor.find(transaction, new CollectionFilter(null, null, null, true))).hasSize(2);
    assertThatThrownBy(
            () -> editor.find(transaction, new CollectionFilter(null, "zz", null, false)))
        .hasMessage("key not found");
  }

  @Test
  void givenAnActiveCollectionThatAnotherRelatesTo_whenDeactivated_thenThePatchIsRefused() {
    List<CollectionVersion> added =
        editor.add(transaction, "type User { name: String } type Dog { owner: User }");
    String user = added.get(0).versionId();
    String patch = "[{\"op\":\"replace\",\"path\":\"/" + user + "/IsActive\",\"value\":false}]";

    assertThatThrownBy(() -> editor.patchCollections(transaction, patch))
        .hasMessage(
            "no type found for given name. Type: "
                + user
                + ", Place: Dog.owner, Remedy: keep a version of the related collection active");
  }

  private static String deactivating(List<CollectionVersion> versions) {
    String operation = "{\"op\":\"replace\",\"path\":\"/%s/IsActive\",\"value\":false}";
    return versions.stream()
        .map(version -> operation.formatted(version.versionId()))
        .collect(Collectors.joining(",", "[", "]"));
  }

  @Test
  void givenAMigrationToAVersionThatNeverComes_whenAnotherIsPatched_thenItCanBe() {
    List<CollectionVersion> added = editor.add(transaction, "type User { name: String }");
    editor.setMigration(transaction, added.get(0).versionId(), "x", "{\"Lenses\":[]}");
    editor.setMigration(transaction, "y", "z", "{\"Lenses\":[]}");

    editor.patchCollections(transaction, deactivating(added));

    assertThat(catalog.active()).isEmpty();
  }

  @Test
  void givenAThousandVersionsThatNeverCame_whenAMigrationNamesMore_thenItIsRefused() {
    String lens = "{\"Lenses\":[]}";
    for (int i = 0; i < 500; i++) {
      editor.setMigration(transaction, "from" + i, "to" + i, lens);
    }
    assertThatThrownBy(() -> editor.setMigration(transaction, "from", "to", lens))
        .hasMessage("too many migrations refer to unknown versions. Max: 1000");
    editor.setMigration(transaction, "from0", "to0", lens);
    assertThat(catalog.all()).hasSize(1000);
  }

  @Test
  void givenAnotherCollectionOfItsName_whenAVersionIsActivated_thenItIsRefused() {
    List<CollectionVersion> first = editor.add(transaction, "type User { name: String }");
    editor.patchCollections(transaction, deactivating(first));
    editor.add(transaction, "type User { age: Int }");

    assertThatThrownBy(() -> editor.activate(transaction, first.get(0).versionId()))
        .hasMessage("collection already exists. Name: User");
  }

  @Test
  void givenARelationToAnInactiveCollection_whenItsSideIsActivated_thenItIsRefused() {
    List<CollectionVersion> added =
        editor.add(transaction, "type User { name: String } type Dog { owner: User }");
    editor.patchCollections(transaction, deactivating(added));

    assertThatThrownBy(() -> editor.activate(transaction, added.get(1).versionId()))
        .hasMessage(
            "no type found for given name. Type: "
                + added.get(0).collectionId()
                + ", Place: Dog.owner, Remedy: keep a version of the related collection active");
  }

  @Test
  void givenIndexesOnOneField_whenCreatedWithoutNames_thenTheyAreNumbered() {
    editor.add(transaction, "type User { name: String }");
    var request =
        new IndexRequest("", List.of(new IndexDescription.IndexedField("name", true)), false);

    for (String expected : List.of("User_name_ASC", "User_name_ASC_2", "User_name_ASC_3")) {
      CollectionVersion user = editor.collection(transaction, "User").orElseThrow();
      assertThat(editor.createIndex(transaction, user, request).name()).isEqualTo(expected);
    }
    CollectionVersion user = editor.collection(transaction, "User").orElseThrow();
    assertThatThrownBy(() -> editor.dropIndex(transaction, user, "zz"))
        .hasMessage("index with name doesn't exists. Name: zz");
  }

  /**
   * Adds the collections of a node with every kind of field, and a second version of two of them.
   */
  private void addMany() throws IOException {
    editor.add(
        transaction,
        "type Self { name: String boss: Self reports: [Self] }"
            + " type Tome @branchable { title: String author: Author1 @primary editor: Editor }"
            + " type Author1 { name: String book: Tome }"
            + " type Editor { books: [Tome] }"
            + " type Ring { next: Link @primary @relation(name: \"a\")"
            + " back: Link @relation(name: \"b\") }"
            + " type Link { back: Ring @relation(name: \"a\")"
            + " next: Ring @primary @relation(name: \"b\") }");
    editor.add(
        transaction,
        "type Defaults { i: Int @default(int: 5) f: Float @default(float: 2)"
            + " s: Float32 @default(float32: 1.5) t: DateTime"
            + " @default(dateTime: \"2020-01-01T00:00:00Z\") b: Blob @default(blob: \"ff\")"
            + " j: JSON @default(json: {a: [1, \"x\", null]}) ok: Boolean @default(bool: true) }");
    for (String example : List.of("blog", "ledger", "people", "sensors", "shop")) {
      editor.add(
          transaction, Files.readString(Path.of("../../config/schema/" + example + ".graphql")));
    }
    editor.patchSchemas(
        transaction,
        "[{\"op\":\"add\",\"path\":\"/Self/Fields/-\","
            + "\"value\":{\"Name\":\"editor\",\"Kind\":\"Editor\"}},"
            + "{\"op\":\"add\",\"path\":\"/Defaults/Fields/-\","
            + "\"value\":{\"Name\":\"late\",\"Kind\":\"[Int!]\"}}]",
        null,
        true);
    editor.setMigration(transaction, "here", "there", "{\"Lenses\":[]}");
  }

  private static List<CollectionVersion> described(Catalog catalog) throws IOException {
    List<CollectionVersion> read = new ArrayList<>();
    for (CollectionVersion version : catalog.all()) {
      var json = new JsonWriter();
      CollectionJson.writeWithSchema(json, version);
      read.add(DefinitionJson.read(new ObjectMapper().readTree(json.toBytes())));
    }
    return read;
  }

  /** Returns the descriptions. They do not contain whether a plain value was added by a patch. */
  private static List<String> shown(Catalog catalog) {
    return catalog.all().stream()
        .map(CollectionVersion::toString)
        .map(text ->
            text.replaceAll(
                "(relationName=null, isPrimary=false, isInSchema=true, isPatched=)true", "$1false"))
        .toList();
  }

  @Test
  void givenTheDescriptionsOfAnotherNode_whenTakenOver_thenEveryVersionIsTheSame()
      throws IOException {
    addMany();
    var other = new FakeCatalog();

    editor.takeOver(transactionOn(other), described(catalog));

    assertThat(shown(other)).isEqualTo(shown(catalog));
    assertThat(editor.takeOver(transactionOn(other), described(catalog))).isEmpty();
  }

  @Test
  void givenAVersionMadeHere_whenDescriptionsAreTakenOverAgain_thenItStaysActive()
      throws IOException {
    editor.add(transaction, "type User { name: String }");
    List<CollectionVersion> described = described(catalog);
    editor.patchSchemas(transaction, ADD_EMAIL, null, true);

    assertThat(editor.takeOver(transaction, described)).isEmpty();
    assertThat(catalog.active())
        .singleElement()
        .satisfies(version -> assertThat(version.field("email")).isPresent());
  }

  @Test
  void givenANewVersionAndAnIndexOnTheOtherNode_whenTakenOverAgain_thenBothAreHere()
      throws IOException {
    editor.add(transaction, "type User { name: String } type Dog { name: String }");
    var other = new FakeCatalog();
    editor.takeOver(transactionOn(other), described(catalog));
    editor.patchSchemas(transaction, ADD_EMAIL, null, true);
    var byName =
        new IndexRequest("", List.of(new IndexDescription.IndexedField("name", false)), true);
    CollectionVersion dog = editor.collection(transaction, "Dog").orElseThrow();
    editor.createIndex(transaction, dog, byName);

    editor.takeOver(transactionOn(other), described(catalog));

    assertThat(shown(other)).isEqualTo(shown(catalog));
  }

  @Test
  void givenIndexesOfThisNode_whenALaterVersionIsTakenOver_thenItHasThoseOfBoth()
      throws IOException {
    editor.add(transaction, "type User { name: String age: Int @index }");
    editor.patchSchemas(transaction, ADD_EMAIL, null, true);
    var other = new FakeCatalog();
    editor.add(transactionOn(other), "type User { name: String @index(unique: true) age: Int }");

    editor.takeOver(transactionOn(other), described(catalog));

    CollectionVersion user = editor.collection(transactionOn(other), "User").orElseThrow();
    assertThat(user.field("email")).isPresent();
    assertThat(user.indexes())
        .extracting(index -> index.name() + " " + index.isUnique())
        .containsExactly("User_name_ASC true", "User_age_ASC false");
  }

  @Test
  void givenAnotherCollectionOfThatName_whenTakenOver_thenItIsRefused() throws IOException {
    editor.add(transaction, "type User { name: String }");
    List<CollectionVersion> described = described(catalog);
    var other = new FakeCatalog();
    editor.add(transactionOn(other), "type User { age: Int }");

    assertThatThrownBy(() -> editor.takeOver(transactionOn(other), described))
        .hasMessage("collection already exists. Name: User");
  }

  /** Otherwise their documents could not be transferred from the other node. */
  @Test
  void givenNamesWithTwoUnderscores_whenTakenOver_thenTheyStayAsTheyAre() {
    editor.takeOver(transaction, made("type __X { __op: String }"));

    assertThat(editor.collection(transaction, "__X").orElseThrow().field("__op")).isPresent();
    assertThatThrownBy(() -> editor.takeOver(transaction, made("type Y { _version: Int }")))
        .hasMessageContaining("Name: _version");
  }

  @Test
  void givenNamesWithTwoUnderscores_whenACollectionIsPatched_thenOnlyNewOnesAreRefused() {
    editor.takeOver(transaction, made("type X { __op: String }"));
    String field =
        "[{\"op\":\"add\",\"path\":\"/X/Fields/-\",\"value\":{\"Name\":\"%s\",\"Kind\":\"Int\"}}]";

    editor.patchSchemas(transaction, field.formatted("more"), null, true);

    CollectionVersion patched = editor.collection(transaction, "X").orElseThrow();
    assertThat(patched.field("__op")).isPresent();
    assertThat(patched.field("more")).isPresent();
    assertThatThrownBy(
            () -> editor.patchSchemas(transaction, field.formatted("__more"), null, true))
        .hasMessageContaining("Name: __more");
  }

  private static List<CollectionVersion> made(String sdl) {
    return new NewCollections(new SchemaValidator(PolicyCheck.NONE))
        .make(new SdlReader().read(sdl), List.of());
  }

  private static Transaction transactionOn(Catalog catalog) {
    return (Transaction)
        Proxy.newProxyInstance(
            CollectionEditorTest.class.getClassLoader(),
            new Class<?>[] {Transaction.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("catalog")) {
                return catalog;
              }
              if (method.getName().equals("access")) {
                return DocumentAccess.OPEN;
              }
              if (method.getName().equals("afterCommit")) {
                return null; // these tests never commit
              }
              if (method.getName().equals("merger")) { // no peer has sent values of new fields
                return Proxy.newProxyInstance(
                    CollectionEditorTest.class.getClassLoader(),
                    new Class<?>[] {BlockMerger.class},
                    (merger, call, given) -> null);
              }
              throw new AssertionError("an editor needs no " + method);
            });
  }

  /** An in-memory catalog. */
  private static final class FakeCatalog implements Catalog {
    private final Map<String, CollectionVersion> byId = new TreeMap<>();

    @Override
    public long generation() {
      return byId.size();
    }

    @Override
    public List<CollectionVersion> active() {
      return all().stream().filter(CollectionVersion::isActive).toList();
    }

    @Override
    public Optional<CollectionVersion> activeByName(String name) {
      return active().stream().filter(version -> version.name().equals(name)).findFirst();
    }

    @Override
    public Optional<CollectionVersion> activeById(String id) {
      return active().stream().filter(version -> version.collectionId().equals(id)).findFirst();
    }

    @Override
    public Optional<CollectionVersion> byVersionId(String versionId) {
      return anyByVersionId(versionId).filter(version -> !version.isAwaited());
    }

    @Override
    public Optional<CollectionVersion> anyByVersionId(String versionId) {
      return Optional.ofNullable(byId.get(versionId));
    }

    @Override
    public List<CollectionVersion> all() {
      return List.copyOf(byId.values());
    }

    @Override
    public int shortId(String collectionId) {
      return 1;
    }

    @Override
    public Optional<String> collectionId(int shortId) {
      return Optional.empty();
    }

    @Override
    public List<CollectionVersion> add(List<CollectionVersion> versions) {
      put(versions);
      return versions;
    }

    @Override
    public void remove(Set<String> collectionIds) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isRemoved(String collectionId) {
      return false;
    }

    @Override
    public Map<String, Long> removedUpTo() {
      return Map.of();
    }

    @Override
    public void put(List<CollectionVersion> versions) {
      versions.forEach(version -> byId.put(version.versionId(), version));
    }

    @Override
    public IndexDescription createIndex(CollectionVersion collection, IndexDescription index) {
      var indexes = new ArrayList<>(collection.indexes());
      indexes.add(index);
      put(List.of(collection.withIndexes(indexes)));
      return index;
    }

    @Override
    public void dropIndex(CollectionVersion collection, String indexName) {
      throw new AssertionError("not reached for an unknown index");
    }
  }
}
