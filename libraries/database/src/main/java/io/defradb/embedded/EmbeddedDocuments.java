package io.defradb.embedded;

import io.defradb.acp.Principal;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.identity.KeyFinder;
import io.defradb.db.json.JsonDocuments;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonText;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.spi.ChangeReader;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import io.defradb.objects.spi.StoredType;
import io.defradb.objects.spi.TransactionScope;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.IndexRequest;
import io.defradb.schema.SchemaFieldKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives typed collections access to an embedded database, or to one of its transactions. */
record EmbeddedDocuments(DatabaseSession session) implements DocumentStore {
  @Override
  public Optional<StoredType> describe(String collection) {
    return session.run(
        true,
        transaction ->
            transaction.catalog().activeByName(collection).map(EmbeddedDocuments::describe));
  }

  private static StoredType describe(CollectionVersion version) {
    var type = StoredType.withKey(version.identity().key());
    type.decimals().addAll(version.identity().decimals());
    for (CollectionField field : version.fields()) {
      if (field.kind() instanceof SchemaFieldKind.Scalar scalar) {
        type.addField(field.name(), scalar.kind(), field.crdt().isCounter());
      }
    }
    version
        .indexes()
        .forEach(index ->
            type.addIndex(
                index.fields().stream().map(IndexDescription.IndexedField::name).toList(),
                index.isUnique()));
    return type;
  }

  @Override
  public void addSchema(String sdl) {
    session.addSchema(sdl);
  }

  @Override
  public void createIndex(String collection, String field, boolean isUnique) {
    var index =
        new IndexRequest("", List.of(new IndexDescription.IndexedField(field, false)), isUnique);
    write(
        collection,
        documents ->
            session
                .services()
                .editor()
                .createIndex(documents.transaction(), documents.collection(), index));
  }

  @Override
  public Map<?, ?> query(String request, Map<String, ?> variables) {
    GraphqlResponse response = session.execute(request, variables);
    if (response.isFailure()) {
      throw new DefraException(ErrorCode.INVALID_REQUEST, String.join("\n", response.errors()));
    }
    return (Map<?, ?>)
        Objects.requireNonNull(
            ((Map<?, ?>) Objects.requireNonNull(JsonText.parse(response.json()))).get("data"));
  }

  @Override
  public Optional<Row> find(
      String collection, Map<String, Value> key, Map<String, FieldKind> fields) {
    return session.run(
        true,
        transaction -> {
          CollectionVersion version = transaction.catalog().requireByName(collection);
          var finder =
              new KeyFinder(
                  transaction.documents(session.services().principal()), transaction.local());
          KeyFinder.Found found = finder.find(version, DeclaredKey.require(version, key));
          if (found.live() == null) {
            transaction.noteMissed(version, found.docId());
          }
          return Optional.ofNullable(found.live())
              .map(document -> {
                transaction.noteRead(document);
                Map<String, Value> values = new HashMap<>();
                fields
                    .keySet()
                    .forEach(name -> values.put(name, document.value(version.indexOf(name))));
                return new Row(document.docId().text(), values);
              });
        });
  }

  @Override
  public void requireNotEvicted(String collection, Map<String, Value> key) {
    session.run(
        true,
        transaction -> {
          CollectionVersion version = transaction.catalog().requireByName(collection);
          Principal principal = session.services().principal();
          transaction
              .writer(principal)
              .requireNotEvicted(
                  version,
                  new KeyFinder(transaction.documents(principal), transaction.local())
                      .find(version, key)
                      .docId());
          return true;
        });
  }

  @Override
  public void save(String collection, List<Map<String, Value>> values, boolean isUpsert) {
    write(
        collection,
        documents -> {
          if (scope().filter(it -> it.hasQueried(collection)).isPresent()) {
            documents.excludeOthers();
          }
          for (Map<String, Value> next : values) {
            if (isUpsert) {
              documents.upsert(input(next));
            } else {
              documents.create(input(next));
            }
          }
        });
  }

  @Override
  public void update(String collection, String docId, Map<String, Value> changes) {
    write(collection, documents -> documents.update(docId, input(changes)));
  }

  /**
   * Returns values for a check against the stored kinds, which can be stricter than those of the
   * class.
   */
  private static Map<String, @Nullable Object> input(Map<String, Value> values) {
    Map<String, @Nullable Object> input = new HashMap<>();
    values.forEach((name, value) -> input.put(name, ValueConverter.input(value)));
    return input;
  }

  @Override
  public void delete(String collection, String docId) {
    session.collection(collection).delete(docId);
  }

  private void write(String collection, Consumer<JsonDocuments> work) {
    session
        .collection(collection)
        .run(
            false,
            documents -> {
              work.accept(documents);
              return true;
            });
  }

  @Override
  public <R extends @Nullable Object> R transact(Function<DocumentStore, R> work) {
    if (!(session instanceof EmbeddedDatabase database)) {
      return join((EmbeddedTransaction) session, work);
    }
    EmbeddedTransaction outer = database.joined();
    if (outer != null) {
      return join(outer, work);
    }
    database.noteSeparateWrite();
    EmbeddedTransaction transaction = database.begin();
    try (transaction) {
      R result = join(transaction, work);
      transaction.commit();
      return result;
    } catch (RuntimeException | Error failure) {
      transaction.scope().restoreTypes(failure);
      throw failure;
    }
  }

  private static <R extends @Nullable Object> R join(
      EmbeddedTransaction transaction, Function<DocumentStore, R> work) {
    return transaction.join(() -> work.apply(new EmbeddedDocuments(transaction)));
  }

  @Override
  public Optional<TransactionScope> joined() {
    return session instanceof EmbeddedDatabase database
        ? Optional.ofNullable(database.joined()).map(EmbeddedTransaction::scope)
        : Optional.empty();
  }

  @Override
  public ChangeReader changes(String collection, boolean isOfConflicts) {
    return isOfConflicts ? conflicts(collection) : listened().changes(collection, false);
  }

  @Override
  public ChangeReader conflictsToMerge(String collection) {
    EmbeddedConflicts reader = conflicts(collection);
    session.services().resolvers().add(reader);
    return reader;
  }

  @Override
  public boolean isMerging(String collection) {
    return session.services().resolvers().stream()
        .anyMatch(it -> it.collection().equals(collection));
  }

  private EmbeddedConflicts conflicts(String collection) {
    return new EmbeddedConflicts(listened(), collection, listened().changes(collection, true));
  }

  @Override
  public Optional<TransactionScope> scope() {
    return session instanceof EmbeddedTransaction transaction
        ? Optional.of(transaction.scope())
        : joined();
  }

  private EmbeddedDatabase listened() {
    if (session instanceof EmbeddedDatabase database) {
      return database;
    }
    throw new IllegalStateException("a collection of a transaction cannot have listeners");
  }
}
