package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.http.login.ApiKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The CLI commands {@code defradb client api-key} and {@code defradb client role}. */
final class LoginCommands {
  private LoginCommands() {}

  static List<Entry> apiKeys() {
    return List.of(
        Command.named(
                "create", "Create an API key, and show it this one time", LoginCommands::createKey)
            .taking(Arguments.exactly(1, "<name>"))
            .with(
                Flag.list("role", "Roles of the key"),
                Flag.on("inherit", "Accept the rights that earlier keys of this name have left"),
                Flag.text("expires-in", "Lifetime of the key, such as 90d (default: unlimited)")),
        list("List the API keys, without their secrets", "/api-keys"),
        Command.named("revoke", "Delete an API key", LoginCommands::revokeKey)
            .taking(Arguments.exactly(1, "<id | key>")));
  }

  static List<Entry> roles() {
    return List.of(
        Command.named(
                "delete",
                "Delete a role, also from its holders",
                call -> send(call, "DELETE", "/roles/" + first(call), null))
            .taking(Arguments.exactly(1, "<role>")),
        grant("grant", "Grant a role to a principal, or with * to every login", "POST"),
        list("List the roles of the node and of its fleet", "/roles"),
        grant("revoke", "Revoke a role from a principal", "DELETE"),
        Command.named("set", "Create or replace a role", LoginCommands::setRole)
            .taking(Arguments.exactly(1, "<role>"))
            .with(
                Flag.list("read", "Collections that it may read; * = all"),
                Flag.list("write", "Collections that it may write; * = all")));
  }

  /** Returns a command {@code list} that prints the response of a path. */
  static Command list(String summary, String path) {
    return Command.named("list", summary, call -> send(call, "GET", path, null));
  }

  private static Command grant(String name, String summary, String method) {
    return Command.named(
            name,
            summary,
            call ->
                send(
                    call,
                    method,
                    "/roles/" + first(call) + "/principals",
                    JsonBody.object().text("principal", call.arguments().get(1))))
        .taking(Arguments.exactly(2, "<role> <principal>"));
  }

  private static void createKey(Call call) throws IOException {
    JsonBody body =
        JsonBody.object()
            .text("name", call.arguments().getFirst())
            .texts("roles", call.list("role"));
    call.text("expires-in").ifPresent(age -> body.text("expiresIn", age));
    if (call.isOn("inherit")) {
      body.json("inherit", "true");
    }
    send(call, "POST", "/api-keys", body);
  }

  /** Sends only the ID of a whole key, because paths appear in logs. */
  private static void revokeKey(Call call) throws IOException {
    String given = first(call);
    send(
        call, "DELETE", "/api-keys/" + Objects.requireNonNullElse(ApiKey.idOf(given), given), null);
  }

  private static void setRole(Call call) throws IOException {
    send(
        call,
        "PUT",
        "/roles/" + first(call),
        JsonBody.object().texts("read", call.list("read")).texts("write", call.list("write")));
  }

  private static String first(Call call) {
    return OneShotClient.escape(call.arguments().getFirst());
  }

  private static void send(Call call, String method, String path, @Nullable JsonBody body)
      throws IOException {
    NodeCall node = NodeCall.of(call);
    byte[] response = node.send(method, path, Map.of(), body == null ? null : body.bytes());
    node.print(response);
    String warning = NodeCall.parse(response).path("warning").asText();
    if (!warning.isEmpty()
        && !call.console().isOutputTerminal()) { // a script may take only the key
      call.warn(warning);
    }
  }
}
