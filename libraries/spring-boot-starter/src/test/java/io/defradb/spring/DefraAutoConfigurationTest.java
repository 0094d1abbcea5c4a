package io.defradb.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.acp.Principal;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Invitation;
import io.defradb.identity.Identity;
import io.defradb.node.DefraNode;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

class DefraAutoConfigurationTest {
  private static final String TYPE = "type Lake { name: String }";
  private static final String LOOPBACK = "/ip4/127.0.0.1/tcp/0";
  private static final String KEY = "5e".repeat(32);

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  DefraAutoConfiguration.class,
                  Boot3HealthAutoConfiguration.class,
                  DefraMetricsAutoConfiguration.class));

  @Test
  void givenADirectoryAndAKey_whenTheApplicationRestarts_thenOnlyTheKeyOpensItsData(
      @TempDir Path data) {
    var withoutKey = application.withPropertyValues("defradb.directory=" + data);
    var withKey = withoutKey.withPropertyValues("defradb.encryption-key=" + KEY);
    withKey.run(context -> context.getBean(EmbeddedDatabase.class).addSchema(TYPE));

    withoutKey.run(context -> assertThat(context).getFailure().hasMessageContaining("encrypted"));
    withKey.run(context -> {
      assertThat(context).doesNotHaveBean(Sync.class).doesNotHaveBean(DefraClient.class);
      assertThat(context.getBean(EmbeddedDatabase.class).collectionNames()).contains("Lake");
    });
  }

  @Test
  void givenAFilteredSync_whenTheHubStops_thenHealthStaysUpAndMetricsShowPendingChanges()
      throws Exception {
    try (DefraNode hub = DefraNode.builder().listenForPeers(LOOPBACK).start()) {
      var client = new DefraClient(ClientSettings.anonymous(hub.url().toString()));
      client.addSchema(TYPE);
      application
          .withPropertyValues(
              "defradb.in-memory=true",
              "defradb.sync.peers[0]=" + hub.peerAddresses().get(0),
              "defradb.sync.collections=Lake",
              "defradb.sync.push-filters.Lake={\"name\": {\"_ne\": \"Private\"}}")
          .run(context -> {
            Sync sync = context.getBean(Sync.class);
            sync.awaitSynced(Duration.ofSeconds(30));
            var lakes = context.getBean(EmbeddedDatabase.class).collection("Lake");
            lakes.create(Map.of("name", "Private"));
            lakes.create(Map.of("name", "Onega"));
            sync.awaitSynced(Duration.ofSeconds(30));
            assertThat(client.graphql("{ Lake { name } }", Map.of()).findValuesAsText("name"))
                .containsExactly("Onega");

            hub.close();
            lakes.create(Map.of("name", "Ladoga"));
            var meters = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(meters);
            assertThat(meters.getMeters())
                .as("the gauges of released builds")
                .extracting(meter -> meter.getId().getName())
                .contains(
                    "defradb.store.error",
                    "defradb.sync.state",
                    "defradb.sync.pending",
                    "defradb.sync.peers",
                    "defradb.sync.problems");
            await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> {
                  assertThat(health(context)).startsWith("UP").contains("state=OFFLINE");
                  assertThat(meters.get("defradb.sync.pending").gauge().value()).isEqualTo(1);
                });
          });
    }
  }

  @Test
  void givenAToken_thenTheApplicationJoinsTheFleetAndLaterStartsWithAnEmptyToken(
      @TempDir Path data) {
    try (DefraNode hub = DefraNode.builder().listenForPeers(LOOPBACK).start()) {
      hub.fleet()
          .apply(
              "{name: lakes, schema: '" + TYPE + "'}",
              0,
              Principal.ANONYMOUS,
              Confirmation.REQUIRED_IF_KNOWN);
      var request = new Invitation.Request("app", "", Map.of(), 1, Duration.ofHours(1), "");
      String token = hub.fleet().invite(request, Confirmation.REQUIRED_IF_KNOWN).token();
      for (String value : List.of(token, "")) {
        application
            .withPropertyValues("defradb.directory=" + data, "defradb.sync.join-token=" + value)
            .run(context -> {
              context.getBean(Sync.class).awaitSynced(Duration.ofSeconds(30));
              assertThat(context.getBean(EmbeddedDatabase.class).collectionNames())
                  .contains("Lake");
              assertThat(context.getBean(DefraSyncProperties.class).toString())
                  .doesNotContain(token);
            });
      }
    }
  }

  @Test
  void givenAUrlAndTheKeyOfItsOwner_thenTheClientIsAuthorizedAndHealthFollowsTheNode() {
    Identity owner = Identity.fromStored(HexFormat.of().parseHex(KEY));
    try (DefraNode node = DefraNode.builder().owner(owner).start()) {
      application
          .withPropertyValues("defradb.url=" + node.url(), "defradb.identity-key=" + KEY)
          .run(context -> {
            assertThat(context).doesNotHaveBean(EmbeddedDatabase.class);
            context.getBean(DefraClient.class).addSchema(TYPE);
            assertThat(health(context)).startsWith("UP");
            node.close();
            assertThat(health(context)).startsWith("DOWN");
          });
    }
  }

  @Test
  void givenADatabaseOfTheApplication_thenItIsTheOnlyOneAndItsHealthIsReported() {
    application
        .withBean("own", EmbeddedDatabase.class, () -> EmbeddedDatabase.builder().open())
        .withPropertyValues("defradb.sync.collections=Lake", "defradb.sync.enabled=false")
        .run(context -> {
          assertThat(health(context)).isEqualTo("UP {own=available}");
          context.getBean(EmbeddedDatabase.class).close();
          assertThat(health(context)).startsWith("DOWN");
        });
  }

  @Test
  void givenABeanThatListensToTheSync_thenTheSyncStartsAfterItAndEndsWithTheApplication() {
    var beans = new AtomicReference<Listener>();
    application
        .withBean(Listener.class)
        .withPropertyValues(
            "defradb.in-memory=true", "defradb.sync.listen=" + LOOPBACK, "defradb.sync.push=Lake")
        .run(context -> {
          beans.set(context.getBean(Listener.class));
          assertThat(beans.get().status).succeedsWithin(Duration.ofSeconds(30));
        });
    assertThat(beans.get().sync.status().state()).isEqualTo(SyncStatus.State.CLOSED);
  }

  static final class Listener {
    final CompletableFuture<SyncStatus> status = new CompletableFuture<>();
    final Sync sync;

    Listener(EmbeddedDatabase database, Sync sync) {
      this.sync = sync;
      sync.onStatus(status::complete);
      database.addSchema(TYPE);
      database.sync().listen(LOOPBACK).push("Lake").start().close(); // fails if a sync runs
    }
  }

  @Test
  void givenNoActuator_whenTheApplicationStarts_thenItHasOnlyTheDatabase() {
    application
        .withClassLoader(
            new FilteredClassLoader("org.springframework.boot.actuate", "io.micrometer"))
        .withPropertyValues("defradb.in-memory=true")
        .run(context ->
            assertThat(context)
                .hasSingleBean(EmbeddedDatabase.class)
                .doesNotHaveBean("defradbHealthIndicator")
                .doesNotHaveBean("defradbMetrics"));
  }

  @ParameterizedTest
  @CsvSource({
    "directory=, defradb.directory",
    "url=localhost:1, http://",
    "url=http://127.0.0.1:1 directory=data, either defradb.url",
    "url=http://127.0.0.1:1 sync.push=Lake, defradb.sync.enabled",
    "in-memory=true encryption-key=, defradb.encryption-key",
    "in-memory=true identity-key=hidden, defradb.identity-key",
    "in-memory=true sync.push=Lake, defradb.sync.peers",
    "in-memory=true sync.peers=/ip4/127.0.0.1/tcp/1 sync.push=A sync.push-filters.B={}, filters.B"
  })
  void givenWrongProperties_whenTheApplicationStarts_thenTheErrorNamesThemButNoKey(
      String properties, String error) {
    application
        .withPropertyValues(properties.replaceAll("\\S+", "defradb.$0").split(" "))
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContaining(error)
                .hasMessageNotContaining("hidden"));
  }

  private static String health(ApplicationContext context) {
    return context.getBean(HealthIndicator.class).health().toString();
  }
}
