package io.defradb.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.json.JsonDocuments;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.document.JsonText;
import io.defradb.document.Value;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.Test;

class LinksTest {
  private final Replica node =
      new Replica(
          "type Artist { id: Int @key albums: [Album] } type Shelf @key(fields: [\"shop\", \"no\"]) { shop: String no: Int }"
              + " type Album { title: String @key artist: Artist shelf: Shelf }",
          WriteRandom.of(new Random(1)),
          null);
  private final DocId artist = create("Artist", "{'id':7}");
  private final DocId shelf = create("Shelf", "{'shop':'north','no':1}");

  @Test
  void givenKeysForRelations_whenWritten_thenTheLinksAreTheDocIds() {
    create("Album", "{'title':'a','artist':7,'shelf':{'shop':'north','no':1}}");
    node.execute("mutation { create_Album(input: {title: \"b\", artist: 7}) { title } }");

    assertThat(node.state().get("Album"))
        .extracting(it -> it.path("artist_id").asText())
        .containsExactly(artist.text(), artist.text());
    assertThat(node.state().get("Album"))
        .extracting(it -> it.path("shelf_id").asText())
        .contains(shelf.text());
    assertThatThrownBy(() -> create("Album", "{'title':'c','artist':8}"))
        .hasMessageContaining("no Artist has this key (id)");
  }

  @Test
  void givenAKeyInAFilterOfDocIds_thenTheErrorShowsTheFilterByTheKey() {
    create("Album", "{'title':'a','artist':7}");

    for (String condition : List.of("_eq: 7", "_ne: \"7\"", "_in: [\"7\"]")) {
      assertThatThrownBy(() ->
              node.execute(
                  "mutation { delete_Album(filter: {artist_id: {" + condition + "}}) { title } }"))
          .hasMessageContaining("as in {artist: {id: {");
    }
    assertThat(node.state().get("Album")).hasSize(1);
  }

  @Test
  void givenADocumentOfAnotherType_whenLinked_thenEveryRouteRejectsIt() {
    DocId album = create("Album", "{'title':'a'}");
    String link = "{\"artist_id\":\"" + shelf + "\"}";

    assertThat(
            List.<ThrowableAssert.ThrowingCallable>of(
                () -> create("Album", "{'title':'b','artist':'" + shelf + "'}"),
                () -> node.update("Album", album, link),
                () -> node.ingest("Album", "{\"title\":\"c\"}", link)))
        .allSatisfy(write ->
            assertThatThrownBy(write)
                .hasStackTraceContaining("needs a document of Artist, but this is one of Shelf"));
  }

  @Test
  void givenADeletedTarget_thenOnlyOldLinksCopiesAndRecordsMayNameIt() {
    String link = "{\"artist_id\":\"" + artist + "\"}";
    DocId album = create("Album", "{'title':'a','artist':7}");
    node.delete("Artist", artist);

    assertThatThrownBy(() -> create("Album", "{'title':'b','artist':'" + artist + "'}"))
        .hasMessageContaining("deleted document of Artist");
    node.update("Album", album, link);
    node.ingest("Album", "{\"title\":\"c\"}", link);
    try (Transaction transaction = node.database().begin(false)) {
      transaction
          .writer(Principal.NODE)
          .forCopies()
          .create(
              transaction.catalog().requireByName("Album"),
              Map.of("title", new Value.Text("d"), "artist_id", new Value.Text(artist.text())),
              DocumentWriter.EncryptionChoice.NONE);
      transaction.commit();
    }
    assertThat(node.state().get("Album")).hasSize(3);
  }

  @Test
  void givenADocumentThatHasNotArrived_whenLinked_thenTheLinkIsStored() {
    String absent = "bae-00000000-0000-5000-8000-000000000000";

    create("Album", "{'title':'a','artist':'" + absent + "'}");

    assertThat(node.state().get("Album"))
        .extracting(it -> it.path("artist_id").asText())
        .containsExactly(absent);
  }

  private DocId create(String type, String json) {
    try (Transaction transaction = node.database().begin(false)) {
      DocId docId =
          new JsonDocuments(
                  transaction, Principal.ANONYMOUS, transaction.catalog().requireByName(type))
              .create(JsonText.parse(json.replace('\'', '"')));
      transaction.commit();
      return docId;
    }
  }
}
