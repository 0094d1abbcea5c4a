package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.GraphqlParser;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.v019.Dialect;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimeTravelTest {
  private static final int UPDATES = 50;
  private static final long HISTORY_BYTES = 1000L * UPDATES;

  /**
   * An earlier state of a document is computed from all its previous commits, which are held in
   * memory whatever is returned.
   */
  @Test
  void givenALongHistory_whenItIsLargerThanARequestMayHold_thenTheRequestFails() {
    try (StoreFixture fixture = StoreFixture.inMemory()) {
      fixture.addSchema("type Note {text: String}");
      DocId note = fixture.create("Note", Map.of("text", new Value.Text("first")));
      for (int i = 0; i < UPDATES; i++) {
        fixture.update("Note", note, Map.of("text", new Value.Text(i + "x".repeat(1000))));
      }
      fixture.update("Note", note, Map.of("text", new Value.Text("last")));
      try (Transaction transaction = fixture.database().begin(true)) {
        String request = "{Note(cid: \"" + head(transaction, note) + "\") {text}}";
        assertThat(answer(transaction, request, 4 * HISTORY_BYTES))
            .isEqualTo("{\"Note\":[{\"text\":\"last\"}]}");
        assertThatThrownBy(() -> answer(transaction, request, HISTORY_BYTES))
            .isInstanceOfSatisfying(
                DefraException.class, it -> assertThat(it.code()).isEqualTo(ErrorCode.TOO_LARGE));
      }
    }
  }

  private static String head(Transaction transaction, DocId docId) {
    return transaction.commits().heads(docId).orElseThrow().composite().get(0).toString();
  }

  private static String answer(Transaction transaction, String request, long bytesHeldMax) {
    var out = new JsonWriter();
    Dialect.newRequestRunner(new QueryLimits(bytesHeldMax, 1000), ViewQueries.NONE)
        .run(
            new GraphqlParser().parse(request, null, Map.of(), transaction.catalog()).asked(),
            transaction,
            Principal.ANONYMOUS,
            out);
    return new String(out.toBytes(), StandardCharsets.UTF_8);
  }
}
