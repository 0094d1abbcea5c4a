package io.defradb.http.endpoint.login;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;
import static io.defradb.http.endpoint.login.LoginRoute.operation;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.defradb.acp.CollectionRights;
import io.defradb.acp.NodeAccess;
import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Role;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.login.LoginStore;
import io.defradb.http.login.Logins;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The operations below {@code /api/v0/roles}. */
record RoleRoutes(Logins logins) {
  private static final Pattern COLLECTION = Pattern.compile("\\*|[A-Za-z_]\\w{0,255}");
  private static final Pattern PRINCIPAL = Pattern.compile("\\*|did:[a-z0-9]{1,32}:\\P{Cc}{1,512}");

  private record Rights(List<String> read, List<String> write) {}

  private record Grant(String principal) {}

  private record RoleBody(
      String name,
      Set<String> read,
      Set<String> write,
      boolean fleet,
      List<String> principals,
      @JsonInclude(NON_EMPTY) List<String> revoked,
      @JsonInclude(NON_EMPTY) String warning) {}

  private record Changed(boolean changed, @JsonInclude(NON_EMPTY) String warning) {}

  List<Endpoint> all() {

    return List.of(
        new LoginRoute(
            operation(
                    Method.GET,
                    "/roles",
                    "role_list",
                    "List the roles of the node and of its fleet")
                .answersListOf(RoleBody.class),
            logins,
            (call, store, transaction) -> list(store)),
        new LoginRoute(
            named(Method.PUT, "", "role_set", "Create or replace a role")
                .jsonBody(Rights.class)
                .answers(RoleBody.class),
            logins,
            (call, store, transaction) -> set(call, store, transaction.catalog())),
        new LoginRoute(
            named(Method.DELETE, "", "role_delete", "Delete a role and its grants")
                .answers(Changed.class),
            logins,
            (call, store, transaction) -> {
              store.deleteRole(name(call));
              return changed(true);
            }),
        new LoginRoute(
            named(Method.POST, "/principals", "role_grant", "Grant a role to a principal")
                .jsonBody(Grant.class)
                .answers(Changed.class),
            logins,
            (call, store, transaction) -> changed(store.grant(name(call), principal(call)))),
        new LoginRoute(
            named(Method.DELETE, "/principals", "role_revoke", "Revoke a role from a principal")
                .jsonBody(Grant.class)
                .answers(Changed.class),
            logins,
            (call, store, transaction) ->
                revoke(name(call), principal(call), store, transaction.nodeAccess())));
  }

  private static Operation named(Method method, String below, String id, String summary) {
    return operation(method, "/roles/{name}" + below, id, summary)
        .pathParameter("name", "Name of the role");
  }

  private static String name(HttpCall call) {
    return call.pathParameter("name");
  }

  private static String principal(HttpCall call) {
    return checked(
        PRINCIPAL,
        call.bodyJson(Grant.class).principal(),
        "a principal is a DID, such as did:oidc:ann, or *");
  }

  private static Set<String> collections(List<String> names) {
    names.forEach(name -> checked(COLLECTION, name, "a role lists names of collections, or *"));
    return Set.copyOf(names);
  }

  private static String checked(Pattern pattern, String given, String rule) {
    if (!pattern.matcher(given).matches()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, rule, "Given", given);
    }
    return given;
  }

  private Response set(HttpCall call, LoginStore store, Catalog catalog) {
    Rights body = call.bodyJson(Rights.class);
    String name = LoginRoute.checkedName(name(call));
    var role = new Role(collections(body.read()), collections(body.write()));
    Role former = store.role(name); // it may keep the name of a dropped type
    Stream.concat(role.read().stream(), role.write().stream())
        .filter(it -> !it.equals(CollectionRights.EVERY))
        .filter(
            it -> former == null || !(former.read().contains(it) || former.write().contains(it)))
        .forEach(catalog::requireByName);
    store.setRole(name, role);
    return Response.json(
        describe(name, store, store.holders(), LoginRoute.warning(logins, List.of())));
  }

  private Response changed(boolean isChanged) {
    return changed(isChanged, List.of());
  }

  private Response changed(boolean isChanged, List<String> warnings) {
    return Response.json(new Changed(isChanged, LoginRoute.warning(logins, warnings)));
  }

  /** Ends a role of a principal however it was given, and names the ways that remain. */
  private Response revoke(String role, String principal, LoginStore store, NodeAccess node) {
    boolean isChanged = store.withdraw(role, principal);
    List<String> warnings = new ArrayList<>();
    if (store.role(role) == null && !isChanged) {
      throw new DefraException(ErrorCode.KEY_NOT_FOUND, "no role has this name", "Name", role);
    }
    if (store.role(role) != null && logins.carriesRoles(principal)) {
      isChanged |= store.block(role, principal);
      warnings.add(
          "this node ignores the role in the principal's OIDC tokens until you grant it again");
    } else if (!isChanged) {
      throw new DefraException(
          ErrorCode.KEY_NOT_FOUND,
          "the role was not granted to this principal: check its spelling, and the grants to *, in the list of roles");
    }
    if (store.rolesOf(principal, Set.of()).contains(role)) {
      warnings.add("the principal still has the role, because it is granted to *");
    }
    if (node.isAllowed(new Principal(principal), NodeAccess.Permission.LOGIN_MANAGE)) {
      warnings.add("the principal is an administrator, and needs no role");
    }
    return changed(isChanged, warnings);
  }

  private static Response list(LoginStore store) {
    Map<String, Set<String>> grants = store.holders();
    return Response.json(
        store.roleNames().stream().map(name -> describe(name, store, grants, "")).toList());
  }

  private static RoleBody describe(
      String name, LoginStore store, Map<String, Set<String>> grants, String warning) {
    Role role = Objects.requireNonNull(store.role(name));
    return new RoleBody(
        name,
        role.read(),
        role.write(),
        store.fleetRoles().containsKey(name),
        having(name, grants),
        having(name, store.blocked()),
        warning);
  }

  private static List<String> having(String role, Map<String, Set<String>> byPrincipal) {
    return byPrincipal.entrySet().stream()
        .filter(it -> it.getValue().contains(role))
        .map(Map.Entry::getKey)
        .toList();
  }
}
