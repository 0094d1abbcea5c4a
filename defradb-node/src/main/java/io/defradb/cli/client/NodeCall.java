package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.AccessRemedies;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.config.CommandTokens;
import io.defradb.cli.config.Settings;
import io.defradb.cli.keyring.KeyringGroup;
import io.defradb.client.NodeAnswer;
import io.defradb.client.oneshot.NodeUrl;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.identity.Identity;
import io.defradb.json.JsonIndent;
import io.defradb.json.JsonTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends the HTTP requests of a {@code defradb client} command to a node, with the bearer token and
 * transaction ID that the command's flags select.
 */
final class NodeCall {
  private static final AccessRemedies REMEDIES =
      new AccessRemedies(
          "Add the policy with this ID: defradb client acp document policy add --id ID -f FILE",
          "Give an identity with -i FILE, which defradb identity new creates",
          "Start the node with --document-acp-type local");
  private static final Duration CONNECT_MAX = Duration.ofSeconds(10);
  private static final Duration FOR_EVER = Duration.ZERO;

  private static final String TRANSACTION = "x-defradb-tx";

  /** Matches the beginning of a JSON value, and an empty body. */
  private static final Pattern JSON = Pattern.compile("[{\\[\"\\d-]|true|false|null|$");

  private final Call call;
  private final Supplier<OneShotClient> client;
  private final boolean hasTransaction;

  private NodeCall(Call call, Supplier<OneShotClient> client, boolean hasTransaction) {
    this.call = call;
    this.client = client;
    this.hasTransaction = hasTransaction;
  }

  static NodeCall of(Call call) {
    return of(call, Clock.systemUTC());
  }

  /**
   * Reads the flags and settings of a command. Each request gets a new token, because an upload of
   * many documents can take longer than one is valid.
   *
   * @param clock clock for the start of a token's validity
   */
  static NodeCall of(Call call, InstantSource clock) {
    return of(call, clock, null);
  }

  /**
   * Reads a command like {@link #of(Call)}. Without a login, it uses the identity in the node's
   * keyring, if it can open that.
   */
  static NodeCall asCallerOrNode(Call call) {
    Settings settings = Settings.of(call);
    boolean hasLogin =
        settings.identity().isPresent()
            || settings.token().isPresent()
            || settings.clientCertificate() != null;
    return of(
        call,
        Clock.systemUTC(),
        hasLogin ? null : KeyringGroup.nodeIdentity(settings).orElse(null));
  }

  private static NodeCall of(Call call, InstantSource clock, @Nullable Identity caller) {
    if (!List.of("json", "table").contains(call.text("output").orElse("json"))) {
      throw new CommandException("--output must be json or table");
    }
    Settings settings = Settings.of(call);
    NodeUrl node = OneShotClient.parse(settings.nodeAddress());
    Optional<String> given = caller == null ? settings.token() : Optional.empty();
    Optional<Supplier<String>> tokens =
        given.isPresent()
            ? Optional.of(given::get)
            : Optional.ofNullable(caller)
                .or(settings::identity)
                .map(it -> CommandTokens.of(settings, it, clock));
    Map<String, String> headers = new LinkedHashMap<>();
    String transaction = call.text("tx").orElse("0");
    if (transaction(transaction) != 0) {
      headers.put(TRANSACTION, transaction);
    }
    Path trusted = settings.trustedCertificates();
    Supplier<OneShotClient> client =
        () -> {
          tokens.ifPresent(it -> headers.put("Authorization", "Bearer " + it.get()));
          return new OneShotClient(
              node, headers, CONNECT_MAX, FOR_EVER, trusted, settings.clientCertificate());
        };
    return new NodeCall(call, client, headers.containsKey(TRANSACTION));
  }

  /** Returns whether the command runs in an open transaction. */
  boolean hasTransaction() {
    return hasTransaction;
  }

  private static long transaction(String flag) {
    try {
      return unsigned(flag);
    } catch (CommandException e) {
      throw new CommandException(
          "invalid argument \"" + flag + "\" for \"--tx\" flag: " + e.getMessage(), e);
    }
  }

  /** Parses a transaction ID. Throws {@link CommandException} for any other text. */
  static long unsigned(String text) {
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      String why = text.matches("\\d+") ? "value out of range" : "invalid syntax";
      throw new CommandException(
          "strconv.ParseUint: parsing \""
              + text
              + "\": "
              + why
              + "; give the ID that tx create has printed",
          e);
    }
  }

  /**
   * Sends a request and returns the response body. Any status but success is thrown with the node's
   * text.
   */
  byte[] send(String method, String path, Map<String, String> parameters, byte @Nullable [] body) {
    return result(answer(method, path, parameters, body));
  }

  /** Returns the body of a response. Any status but success is thrown with the node's text. */
  static byte[] result(NodeAnswer answer) {
    if (!answer.isSuccess()) {
      throw new CommandException(errorText(answer));
    }
    return answer.body();
  }

  byte[] get(String path, Map<String, String> parameters) {
    return send("GET", path, parameters, null);
  }

  /**
   * Returns a list of descriptions. Throws if it is empty although the parameters ask for a name or
   * an ID.
   *
   * @param kind what is described, for the error message
   */
  byte[] getExisting(String kind, String path, Map<String, String> parameters) {
    byte[] found = get(path, parameters);
    Map<String, String> named = new LinkedHashMap<>(parameters);
    named.remove("get_inactive");
    String list = found.length > 16 ? "" : new String(found, StandardCharsets.UTF_8).strip();
    if (!named.isEmpty() && (list.equals("[]") || list.equals("null"))) {
      throw new CommandException("no such " + kind + ": " + String.join(", ", named.values()));
    }
    return found;
  }

  byte[] post(String path, JsonBody body) {
    return send("POST", path, Map.of(), body.bytes());
  }

  /**
   * Returns the response whatever its status; throws if the connection fails, or if another server
   * has reported success.
   */
  NodeAnswer answer(
      String method, String path, Map<String, String> parameters, byte @Nullable [] body) {
    NodeAnswer answer = client.get().send(method, path, parameters, body);
    String start =
        new String(answer.body(), 0, Math.min(answer.body().length, 80), StandardCharsets.UTF_8)
            .strip();
    if (answer.isSuccess()
        && (method.equals("GET") ? start.startsWith("<") : !JSON.matcher(start).lookingAt())) {
      throw new CommandException(
          "the response is not from a node, but perhaps from a proxy. It begins with: "
              + start.lines().findFirst().orElse(""));
    }
    return answer;
  }

  OneShotClient.Opened open(
      String method, String path, Map<String, String> parameters, byte @Nullable [] body) {
    return client.get().open(method, path, parameters, body);
  }

  /**
   * Sends a request and returns the response as a stream. Any status but success is thrown with the
   * node's text.
   */
  OneShotClient.Opened openResult(
      String method, String path, Map<String, String> parameters, byte @Nullable [] body)
      throws IOException {
    OneShotClient.Opened opened = open(method, path, parameters, body);
    if (opened.status() / 100 == 2) {
      return opened;
    }
    try (opened) {
      byte[] error = opened.body().readAllBytes();
      throw new CommandException(errorText(new NodeAnswer(opened.status(), error)));
    }
  }

  /** Prints a response as the command's result. */
  void print(byte[] json) throws IOException {
    if (printsTables()) {
      new ResultTable(call.console()).print(json);
    } else {
      JsonIndent.write(json, call.console().out());
    }
  }

  /** Prints the descriptions of added or changed types. A person gets a line for each. */
  void printTypes(byte[] json) throws IOException {
    if (!isReadByPerson()) {
      print(json);
      return;
    }
    for (JsonNode type : parse(json)) {
      long fields =
          type.path("Fields").findValuesAsText("Name").stream()
              .filter(it -> !it.equals("_docID"))
              .count();
      call.console()
          .out()
          .println(
              "%s has %s field%s. Version: %s"
                  .formatted(
                      type.path("Name").asText(),
                      fields,
                      fields == 1 ? "" : "s",
                      type.path("VersionID").asText()));
    }
  }

  /** Returns whether results go to a terminal, and no flag chooses their form. */
  boolean isReadByPerson() {
    return !call.isGiven("output") && call.console().isOutputTerminal();
  }

  /** Returns whether the command has {@code --output table}. */
  boolean printsTables() {
    return call.text("output").equals(Optional.of("table"));
  }

  static JsonNode parse(byte[] json) throws IOException {
    return JsonTrees.parseFirst(json);
  }

  static String errorText(NodeAnswer answer) {
    try {
      JsonNode error = parse(answer.body()).path("error");
      if (error.isTextual()) {
        return REMEDIES.addTo(error.asText());
      }
    } catch (IOException e) { // not JSON: shown unchanged
      return answer.status() + ": " + answer.text();
    }
    return answer.status() + ": " + answer.text();
  }
}
