package io.defradb.fleet.rollout;

import io.defradb.acp.Principal;
import io.defradb.acp.PublicDocuments;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.engine.DatabaseEngine;
import io.defradb.engine.EngineSettings;
import io.defradb.engine.StoreLocation;
import io.defradb.event.EventBus;
import io.defradb.fleet.description.Description;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.v019.policy.PolicyText;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A database in memory that plans and applies descriptions. */
final class TestMember implements AutoCloseable {
  private final DatabaseEngine engine =
      DatabaseEngine.open(
          StoreLocation.MEMORY.openFiles(),
          new EngineSettings(
              StoreLocation.MEMORY,
              Durability.OS,
              null,
              null,
              true,
              new PolicyText(),
              JsonFilters::parse,
              () -> {},
              PublicDocuments.REJECTED),
          new EventBus(),
          InstantSource.system(),
          new SecureRandom());
  private final Rollout rollout = new Rollout(engine.database());
  private @Nullable Description current;

  Rollout.Prepared prepare(String yaml) {
    return rollout.prepare(yaml, current, Principal.NODE);
  }

  Rollout.Prepared publish(String yaml) {
    Rollout.Prepared prepared = prepare(yaml);
    apply(prepared.next());
    return prepared;
  }

  Rollout.Result apply(Description description) {
    Rollout.Result result = rollout.apply(Description.decode(description.encode()), Principal.NODE);
    current = description;
    return result;
  }

  <T> T transact(Function<Transaction, T> work) {
    try (Transaction transaction = engine.database().begin(false)) {
      T result = work.apply(transaction);
      transaction.commit();
      return result;
    }
  }

  void add(String sdl) {
    transact(it -> new CollectionEditor().add(it, sdl));
  }

  DocId create(String type, Map<String, Value> values) {
    return transact(it ->
        it.writer(Principal.NODE)
            .create(
                it.catalog().requireByName(type), values, new EncryptionChoice(false, Set.of())));
  }

  long count(String type) {
    return transact(
        it -> it.documents(Principal.NODE).count(it.catalog().requireByName(type), false));
  }

  CollectionVersion type(String name) {
    return transact(it -> it.catalog().requireByName(name));
  }

  List<CollectionVersion> versions() {
    return transact(it -> it.catalog().all());
  }

  List<String> names() {
    return transact(it -> it.catalog().active().stream().map(CollectionVersion::name).toList());
  }

  @Override
  public void close() {
    engine.close();
  }
}
