package io.defradb.http.endpoint.login;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Transaction;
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
import java.util.List;
import java.util.regex.Pattern;

/** An operation on API keys or roles. It runs in a transaction of its own. */
record LoginRoute(Operation operation, Logins logins, Handler handler) implements Endpoint {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  interface Handler {
    Response handle(HttpCall call, LoginStore store, Transaction transaction);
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
          return handler.handle(call, logins.store(transaction), transaction);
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

  /** Joins the warnings of a response, and adds one if the node does not enforce roles. */
  static String warning(Logins logins, List<String> warnings) {
    List<String> all = new ArrayList<>(warnings);
    if (!logins.isRequired()) {
      all.add(
          logins.isRequiredOf(false)
              ? "roles restrict callers on the node's machine only with --require-auth"
              : "roles restrict nobody on a node with --allow-anonymous");
    }
    return String.join("; ", all);
  }
}
