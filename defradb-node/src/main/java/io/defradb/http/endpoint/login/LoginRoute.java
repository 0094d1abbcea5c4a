package io.defradb.http.endpoint.login;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.LocalAdministration;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.login.LoginStore;
import io.defradb.http.login.Logins;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** An operation on API keys or roles. It runs in a transaction of its own. */
record LoginRoute(Operation operation, Logins logins, Handler handler) implements Endpoint {
  static final String TEXT = "{\"type\":\"string\"}";
  static final String TEXTS = "{\"type\":\"array\",\"items\":" + TEXT + "}";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /** Returns the body of the response. */
  interface Handler {
    JsonWriter handle(HttpCall call, LoginStore store, Transaction transaction);
  }

  static Operation operation(Method method, String path, String id, String summary) {
    return Operation.guarded(Permission.LOGIN_MANAGE, method, path, id, "login", summary)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    if (call.hasTransaction()) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED, "this operation cannot be part of a transaction");
    }
    boolean isReadOnly = operation.method() == Method.GET;
    return call.transactSeparately(
        isReadOnly,
        transaction -> {
          if (!isReadOnly) {
            requireAdministrator(call, transaction.nodeAccess().status());
            call.syncAtCommit(transaction);
          }
          return Response.json(handler.handle(call, logins.store(transaction), transaction));
        });
  }

  /** Rejects a caller that administers only because everybody does, and could keep rights. */
  private static void requireAdministrator(HttpCall call, NodeAccess.Status status) {
    if (status == NodeAccess.Status.DISABLED) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED, "API keys and roles need node access control: re-enable it");
    }
    if (!LocalAdministration.isAllowed(call, Permission.LOGIN_MANAGE)) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "only programs on the node's machine and the administrator's key may change API keys and roles");
    }
  }

  static String checkedName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a name has 1 to 64 letters, digits, dots, dashes and underscores, and begins with a letter or digit");
    }
    return name;
  }

  static void writeNames(JsonWriter json, String field, Collection<String> names) {
    json.name(field).beginArray();
    names.forEach(json::string);
    json.endArray();
  }

  /** Ends a response with its warnings. It adds a warning if the node does not enforce roles. */
  static JsonWriter end(JsonWriter json, Logins logins, List<String> warnings) {
    List<String> all = new ArrayList<>(warnings);
    if (!logins.isRequired()) {
      all.add(
          logins.isRequiredOf(false)
              ? "roles restrict callers on the node's machine only with --require-auth"
              : "roles restrict nobody on a node with --allow-anonymous");
    }
    return (all.isEmpty() ? json : json.name("warning").string(String.join("; ", all))).endObject();
  }

  /** Returns the JSON Schema of an object, given the names and schemas of its fields in turn. */
  static String object(String... fields) {
    var schema = new StringJoiner(",", "{\"type\":\"object\",\"properties\":{", "}}");
    for (int i = 0; i < fields.length; i += 2) {
      schema.add("\"" + fields[i] + "\":" + fields[i + 1]);
    }
    return schema.toString();
  }

  static String array(String items) {
    return "{\"type\":\"array\",\"items\":" + items + "}";
  }
}
