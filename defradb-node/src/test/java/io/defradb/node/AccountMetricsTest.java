package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.ConflictRetry;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.change.Migration;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AccountMetricsTest {
  private static final String LENS = "{\"Lenses\":[{\"Path\":\"rename\"}]}";
  private static final String PATCH =
      "[{\"op\":\"add\",\"path\":\"/Team/Fields/-\",\"value\":{\"Name\":\"m\",\"Kind\":\"Int\"}}]";

  @Test
  void givenANodeWithoutANetwork_whenItHasAStrayLens_thenAMetricShowsIt() {
    var replica =
        new Replica(
            "type Team {n: Int} type Employee {team: Team}", WriteRandom.of(new Random(1)), null);
    var metrics = new AccountMetrics(() -> null, replica::database);
    ConflictRetry.OWN.commit(
        replica.database(),
        transaction -> new CollectionEditor().patchSchemas(transaction, PATCH, LENS, true));
    assertThat(metrics.collect()).isEmpty();

    ConflictRetry.OWN.commit(
        replica.database(),
        transaction -> {
          var catalog = transaction.catalog();
          CollectionVersion other = catalog.requireByName("Employee");
          catalog.put(Migration.set(catalog.all(), other.collectionId(), other.versionId(), LENS));
        });

    assertThat(metrics.collect().get(0).getDataPoints().stream().map(it -> it.getLabels()))
        .containsExactly(Labels.of("cause", "stray_lens", "collection", "Employee"));
  }
}
