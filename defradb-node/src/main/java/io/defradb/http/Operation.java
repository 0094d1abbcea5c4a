package io.defradb.http;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.http.body.RecordSchemas;
import io.defradb.json.JsonShape;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Describes an HTTP endpoint for routing and for the OpenAPI document: its method, path,
 * parameters, body and response schemas, and required permission. Immutable: static methods create
 * a description, the others return a refined copy.
 *
 * @param permission required while node access control is enabled; {@code null} = none
 * @param path with {@code {name}} for a parameter; below {@code /api/v0} if {@link #isApi}
 * @param id OpenAPI's operationId
 * @param isApi whether it is below {@code /api/v0} and in the OpenAPI document; otherwise it is at
 *     the root, where other methods on its path get status 404
 * @param body the request body; {@code null} = none
 * @param answerSchema creates the JSON Schema text of the response; {@code null} = empty
 * @param answerType content type of the response
 */
public record Operation(
    @Nullable Permission permission,
    Method method,
    String path,
    String id,
    String tag,
    String summary,
    boolean isApi,
    List<Parameter> parameters,
    @Nullable Body body,
    String answerType,
    @Nullable Supplier<String> answerSchema,
    ErrorForm errorForm,
    TransactionSource transactionSource) {

  /** The header that names a client's open transaction. */
  public static final String TRANSACTION_HEADER = "x-defradb-tx";

  public static final String JSON = "application/json";
  public static final String TEXT = "text/plain";
  public static final String EVENT_STREAM = "text/event-stream";

  private static final String STRING_SCHEMA = "{\"type\":\"string\"}";

  /**
   * The type in which the server requests the results of a WebSocket's GraphQL operations from the
   * endpoint: one JSON object per line. A line that begins with {@code errors} has no other field,
   * and ends its operation. A GET is the login of a connection, and gets an empty, endless stream.
   */
  public static final String GRAPHQL_LINES = "application/vnd.defradb.graphql-lines";

  /**
   * A parameter.
   *
   * @param schema JSON Schema text
   * @param mayBeEmpty whether an empty value stands for an omitted one
   */
  public record Parameter(
      In in, String name, String description, String schema, boolean mayBeEmpty) {
    boolean isBoolean() {
      return schema.contains("\"boolean\"");
    }

    public enum In {
      PATH,
      QUERY
    }
  }

  /**
   * The request body.
   *
   * @param schema creates the JSON Schema text
   */
  public record Body(String contentType, Supplier<String> schema, boolean isRequired) {}

  /** The format of an error response. */
  public enum ErrorForm {
    /** {@code {"error":text}} with status 400, as on the Go node's routes. */
    PLAIN,
    /** {@code {"error":text,"code":name}} with the status of the code's category. */
    CODED
  }

  /** The part of a request that names its explicit transaction. */
  public enum TransactionSource {
    /** The header {@code x-defradb-tx}. */
    HEADER,
    /** The path parameter {@code id}. */
    PATH
  }

  public Operation {
    parameters = List.copyOf(parameters);
  }

  /**
   * Creates an operation below {@code /api/v0} that needs no permission: it works on documents,
   * which have their own access control, or returns what every client needs.
   */
  public static Operation open(Method method, String path, String id, String tag, String summary) {
    return of(null, method, path, id, tag, summary, true);
  }

  /**
   * Creates an operation below {@code /api/v0} that changes the node or shows its configuration.
   * While node access control is enabled, callers need the permission.
   */
  public static Operation guarded(
      Permission permission, Method method, String path, String id, String tag, String summary) {
    return of(permission, method, path, id, tag, summary, true);
  }

  /** Creates a public GET operation at the root, outside the API. */
  public static Operation root(String path, String id, String summary) {
    return of(null, Method.GET, path, id, "", summary, false);
  }

  private static Operation of(
      @Nullable Permission permission,
      Method method,
      String path,
      String id,
      String tag,
      String summary,
      boolean isApi) {
    return new Operation(
        permission,
        method,
        path,
        id,
        tag,
        summary,
        isApi,
        List.of(),
        null,
        JSON,
        null,
        ErrorForm.PLAIN,
        TransactionSource.HEADER);
  }

  /** Adds a path parameter that is a string. */
  public Operation pathParameter(String name, String description) {
    return pathParameter(name, description, STRING_SCHEMA);
  }

  public Operation pathParameter(String name, String description, String schema) {
    return with(new Parameter(Parameter.In.PATH, name, description, schema, false));
  }

  /** Adds a string parameter. {@link RequestCheck} rejects undeclared ones, and empty values. */
  public Operation query(String name, String description) {
    return query(name, description, STRING_SCHEMA);
  }

  public Operation query(String name, String description, String schema) {
    return with(new Parameter(Parameter.In.QUERY, name, description, schema, false));
  }

  public Operation queryFlag(String name, String description) {
    return query(name, description, "{\"type\":\"boolean\"}");
  }

  public Operation queryInteger(String name, String description) {
    return query(name, description, "{\"type\":\"integer\"}");
  }

  /** Adds a string parameter that neither selects nor protects, such as the cursor of a page. */
  public Operation queryOrEmpty(String name, String description) {
    return with(new Parameter(Parameter.In.QUERY, name, description, STRING_SCHEMA, true));
  }

  /** Returns the names of the query parameters. */
  List<String> queryNames() {
    return parameters.stream()
        .filter(it -> it.in() == Parameter.In.QUERY)
        .map(Parameter::name)
        .toList();
  }

  public Operation jsonBody(String schema) {
    return withBody(new Body(JSON, () -> schema, true));
  }

  /** Describes the body by the shape with which the endpoint parses it. */
  public Operation jsonBody(JsonShape shape) {
    return withBody(new Body(JSON, shape::schema, true));
  }

  /** Describes the body by the record into which the endpoint reads it. */
  public Operation jsonBody(Class<? extends Record> record) {
    return withBody(new Body(JSON, () -> RecordSchemas.of(record), true));
  }

  /** Allows a body, without requiring it. The OpenAPI document omits that of a GET. */
  public Operation optionalBody(JsonShape shape) {
    return withBody(new Body(JSON, shape::schema, false));
  }

  public Operation textBody() {
    return withBody(new Body(TEXT, () -> STRING_SCHEMA, true));
  }

  public Operation answers(String schema) {
    return answers(JSON, schema);
  }

  public Operation answers(String contentType, String schema) {
    return withAnswer(contentType, () -> schema);
  }

  /** Describes the response by its record. */
  public Operation answers(Class<? extends Record> record) {
    return answers(JSON, record);
  }

  public Operation answers(String contentType, Class<? extends Record> record) {
    return withAnswer(contentType, () -> RecordSchemas.of(record));
  }

  /** Describes a response that is an array of records. */
  public Operation answersListOf(Class<? extends Record> record) {
    return withAnswer(
        JSON, () -> "{\"type\":\"array\",\"items\":" + RecordSchemas.of(record) + "}");
  }

  private Operation withAnswer(String contentType, Supplier<String> schema) {
    return with(permission, parameters, body, contentType, schema, errorForm, transactionSource);
  }

  /** Makes errors carry their code and a matching status. */
  public Operation codedErrors() {
    return with(
        permission, parameters, body, answerType, answerSchema, ErrorForm.CODED, transactionSource);
  }

  /** Takes the transaction from the path parameter {@code id}. */
  public Operation transactionInPath() {
    return with(
        permission, parameters, body, answerType, answerSchema, errorForm, TransactionSource.PATH);
  }

  /** Requires a permission. */
  public Operation guardedBy(Permission needed) {
    return with(needed, parameters, body, answerType, answerSchema, errorForm, transactionSource);
  }

  /** Returns the path as clients send it. */
  public String fullPath() {
    return isApi ? "/api/v0" + path : path;
  }

  private Operation with(Parameter parameter) {
    var more = new ArrayList<>(parameters);
    more.add(parameter);
    return with(permission, more, body, answerType, answerSchema, errorForm, transactionSource);
  }

  private Operation withBody(Body newBody) {
    return with(
        permission, parameters, newBody, answerType, answerSchema, errorForm, transactionSource);
  }

  private Operation with(
      @Nullable Permission newPermission,
      List<Parameter> newParameters,
      @Nullable Body newBody,
      String newAnswerType,
      @Nullable Supplier<String> newAnswerSchema,
      ErrorForm newErrorForm,
      TransactionSource newSource) {
    return new Operation(
        newPermission,
        method,
        path,
        id,
        tag,
        summary,
        isApi,
        newParameters,
        newBody,
        newAnswerType,
        newAnswerSchema,
        newErrorForm,
        newSource);
  }
}
