package io.defradb.embedded;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.api.PublicApi;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.ErrorResponse;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.objects.ObjectStore;
import io.defradb.objects.TypedCollection;
import io.defradb.objects.collection.MappedStore;
import io.defradb.schema.CollectionVersion;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The common API of an embedded database and its transactions: adds schemas, opens collections and
 * executes GraphQL requests. Requests run either in a transaction of their own ({@link
 * EmbeddedDatabase}) or together in one ({@link EmbeddedTransaction}).
 */
@PublicApi
public abstract sealed class DatabaseSession implements ObjectStore
    permits EmbeddedDatabase, EmbeddedTransaction {
  private final RequestServices services;

  DatabaseSession(RequestServices services) {
    this.services = services;
  }

  /**
   * Adds collections, all or none.
   *
   * @param sdl GraphQL types, such as {@code type Person { name: String age: Int }}
   * @throws DefraException if the text is invalid or a collection exists
   */
  public final void addSchema(String sdl) {
    run(false, transaction -> services.editor().add(transaction, sdl));
  }

  /** Returns the names of all collections, sorted. */
  public final List<String> collectionNames() {
    return run(
        true,
        transaction ->
            transaction.catalog().active().stream().map(CollectionVersion::name).toList());
  }

  /** Returns access to the documents of a collection, which need not exist yet. */
  public final DocumentCollection collection(String name) {
    return new DocumentCollection(this, name);
  }

  @Override
  public final <T> TypedCollection<T> collection(Class<T> type) {
    return objects().collection(type);
  }

  @Override
  public final <T> TypedCollection<T> collection(Class<T> type, ObjectMapper mapper) {
    return objects().collection(type, mapper);
  }

  @Override
  public final <R extends @Nullable Object> R inTransaction(Function<ObjectStore, R> work) {
    return objects().inTransaction(work);
  }

  private ObjectStore objects() {
    return new MappedStore(new EmbeddedDocuments(this));
  }

  /** Runs a GraphQL query or mutation without variables, see {@link #execute(String, Map)}. */
  public final GraphqlResponse execute(String request) {
    return execute(request, Map.of());
  }

  /**
   * Runs a GraphQL query or mutation. If it fails, it has changed nothing, and the response
   * contains the errors. Inside {@link EmbeddedDatabase#transact}, the errors are thrown.
   *
   * @param variables values of the request's variables by name, without {@code $}, of the types
   *     that {@link DocumentCollection} accepts
   * @throws TransactionConflictException if others changed the same documents at the same time
   * @throws DefraException if the database is too busy or its store fails; the same request may
   *     succeed later
   */
  public final GraphqlResponse execute(
      String request, Map<String, ? extends @Nullable Object> variables) {
    var graphql = new GraphqlRequest(request, "", JavaValues.input(variables, "Variable"));
    var floats = new BitSet();
    var json = new JsonWriter(floats);
    ErrorCode code = ErrorCode.INVALID_REQUEST;
    try {
      run(!graphql.canWrite(), transaction -> execute(graphql, transaction, json));
    } catch (DefraException failure) {
      if (failure.code().category() == ErrorCode.Category.RETRY
          || failure.code().isStoreFailure()) {
        throw failure;
      }
      ErrorResponse.write(failure, json);
      code = failure.code();
    }
    var response = new GraphqlResponse(json.toBytes(), floats);
    if (response.isFailure()) {
      onFailure(response, code);
    }
    return response;
  }

  /** Is called before {@link #execute} returns a response with errors. */
  void onFailure(GraphqlResponse response, ErrorCode code) {}

  private JsonWriter execute(GraphqlRequest request, Transaction transaction, JsonWriter json) {
    var subscribed =
        services.executor().run(request, transaction, services.principal(), Runnable::run, json);
    if (subscribed != null) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED,
          "use EmbeddedDatabase.subscribe instead of a subscription request");
    }
    return json;
  }

  final RequestServices services() {
    return services;
  }

  /**
   * Runs one request. Its changes are made completely or not at all.
   *
   * @throws TransactionConflictException if others changed the same documents at the same time
   */
  abstract <T> T run(boolean isReadOnly, Function<Transaction, T> work);
}
