package io.defradb.graphql;

import io.defradb.cache.GenerationalCache;
import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.introspection.Introspection;
import io.defradb.graphql.parse.InputValue;
import io.defradb.graphql.parse.RequestParser;
import io.defradb.graphql.parse.VariableValues;
import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.OperationParser;
import io.defradb.graphql.syntax.TypeRef;
import io.defradb.graphql.validation.Validator;
import io.defradb.request.Filter;
import io.defradb.request.Request;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses and validates the text of a GraphQL request and translates it into the request model that
 * the query engine executes. Safe for use by many threads.
 *
 * <p>It caches the types of the latest sets of collections, validated documents, and whole requests
 * without variables. A repeated text costs a cache lookup and, with variables, their coercion.
 */
public final class GraphqlParser {
  /** A cache key. The operation name is empty for documents. */
  private record TextKey(String query, String operationName, long typesNumber) {
    // Written by hand, because a record's generated methods are linked at their first use, which
    // slows down the first request.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof TextKey key
          && typesNumber == key.typesNumber
          && query.equals(key.query)
          && operationName.equals(key.operationName);
    }

    @Override
    public int hashCode() {
      return 31 * (31 * query.hashCode() + operationName.hashCode()) + Long.hashCode(typesNumber);
    }
  }

  private final GraphqlLimits limits;
  private final TypeSystemCache types = new TypeSystemCache();
  private final GenerationalCache<TextKey, Document> documents;
  private final GenerationalCache<TextKey, ParsedRequest> requests;

  public GraphqlParser() {
    this(GraphqlLimits.DEFAULT);
  }

  public GraphqlParser(GraphqlLimits limits) {
    this.limits = limits;
    this.documents = recent(limits);
    this.requests = recent(limits);
  }

  private static <V> GenerationalCache<TextKey, V> recent(GraphqlLimits limits) {
    return new GenerationalCache<>(limits.cacheCharsMax(), (key, _) -> key.query().length());
  }

  /** Loads the classes that a first request needs. Call it from an idle thread. */
  public static void prepare() {
    GraphqlLimits limits = GraphqlLimits.DEFAULT;
    Document document = OperationParser.parse("{ __typename }", limits.syntax());
    Validator.validate(new TypeSystem(List.of()), document, limits.fieldsMax());
  }

  /**
   * Parses a request. Invalid requests never throw; they return {@code Invalid}.
   *
   * @param operationName the operation to run; null or empty if there is only one
   * @param variables values as a JSON parser returns them: maps, lists, strings, numbers, booleans,
   *     nulls
   * @param catalog catalog of the transaction that the request will run in
   */
  public ParsedRequest parse(
      String query,
      @Nullable String operationName,
      Map<String, ? extends @Nullable Object> variables,
      Catalog catalog) {
    boolean isKept = query.length() <= limits.cachedCharsMax();
    TypeSystemCache.Known known = types.of(catalog.active());
    var key = new TextKey(query, operationName == null ? "" : operationName, known.number());
    ParsedRequest before = isKept ? requests.get(key) : null;
    if (before != null) {
      return before;
    }
    try {
      return parse(key, variables, known.types(), isKept);
    } catch (DefraException refused) {
      return new ParsedRequest.Invalid(List.of(refused.getMessage()));
    }
  }

  private ParsedRequest parse(
      TextKey key,
      Map<String, ? extends @Nullable Object> variables,
      TypeSystem system,
      boolean isKept) {
    var documentKey = new TextKey(key.query(), "", key.typesNumber());
    Document document = isKept ? documents.get(documentKey) : null;
    if (document == null) {
      document = OperationParser.parse(key.query(), limits.syntax());
      List<String> invalid = Validator.validate(system, document, limits.fieldsMax());
      if (!invalid.isEmpty()) {
        return new ParsedRequest.Invalid(invalid);
      }
      if (isKept) {
        documents.put(documentKey, document);
      }
    }
    Document.Operation operation = OperationChoice.choose(document, key.operationName());
    Map<String, InputValue> values = VariableValues.coerce(system, document, operation, variables);
    if (Introspection.isAsked(document, operation, values, limits.fieldsMax())) {
      return new ParsedRequest.IntrospectionResult(
          Introspection.answer(system, document, operation, values, limits.fieldsMax()));
    }
    Request request = RequestParser.parse(system, document, operation, values, limits.fieldsMax());
    List<String> faults = RequestParser.groupFaults(request);
    if (!faults.isEmpty()) {
      return new ParsedRequest.Invalid(faults);
    }
    var parsed = new ParsedRequest.Executable(request);
    if (isKept && operation.variables().isEmpty()) {
      requests.put(key, parsed);
    }
    return parsed;
  }

  /**
   * Parses the filter of a mutation of {@code collection} that is given outside of a request.
   *
   * @param filter the text of an object literal, or an object as a JSON parser returns it
   * @throws DefraException INVALID_ARGUMENT, INVALID_REQUEST
   */
  public Filter filter(String collection, Object filter, Catalog catalog) {
    TypeSystem system = types(catalog);
    var type = TypeRef.named(collection + "FilterArg");
    if (filter instanceof String text) {
      // The braces around the conditions are optional.
      boolean isObject = text.startsWith("{");
      String object = isObject ? text : "{" + text + "}";
      Literal.ObjectValue literal = OperationParser.parseObject(object, limits.syntax());
      if (!isObject && literal.members().isEmpty()) { // only commas or comments
        throw new DefraException(ErrorCode.INVALID_ARGUMENT, "invalid filter");
      }
      List<String> faults = Validator.validate(system, type, literal);
      if (!faults.isEmpty()) {
        throw new DefraException(ErrorCode.INVALID_ARGUMENT, String.join("\n", faults));
      }
      return RequestParser.changeFilter(
          system, collection, RequestParser.coerce(system, type, literal));
    }
    requireKnown(system, type, filter);
    InputValue inputValue = VariableValues.filter(system, type, filter);
    return RequestParser.changeFilter(system, collection, inputValue);
  }

  /**
   * Parses a filter of documents to read. Use it where clients do not expect the Go node's texts:
   * errors name the unknown member.
   *
   * @throws DefraException INVALID_REQUEST
   */
  public Filter objectFilter(String collection, Object filter, Catalog catalog) {
    TypeSystem system = types(catalog);
    InputValue inputValue =
        VariableValues.filter(system, TypeRef.named(collection + "FilterArg"), filter);
    return RequestParser.filter(system, collection, inputValue);
  }

  private static void requireKnown(TypeSystem system, TypeRef type, Object filter) {
    if (filter instanceof Map<?, ?> object
        && system.base(type) instanceof TypeDef.InputType known
        && !known.fields().keySet().containsAll(object.keySet())) {
      throw new DefraException(ErrorCode.KEY_NOT_FOUND, "key not found");
    }
  }

  /** Returns the GraphQL types of the collections in {@code catalog}. */
  public TypeSystem types(Catalog catalog) {
    return types.of(catalog.active()).types();
  }
}
