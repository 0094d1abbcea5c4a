package io.defradb.http.audit;

import io.defradb.acp.CollectionRights;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Auditor;
import io.defradb.http.Credentials;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.RequestSummary;
import io.defradb.http.Response;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Collects the facts of one request, and writes them as a line of the audit log. */
final class AuditEntry implements Auditor.Entry {
  /** GraphQL reports a failure with status 200 and a body that begins like this. */
  private static final byte[] GRAPHQL_ERRORS = "{\"errors\"".getBytes(StandardCharsets.UTF_8);

  /** Clients ask here without a login before they create a token. */
  private static final String NODE_IDENTITY = "/api/v0/node/identity";

  private static final int REASON_CHARACTERS_MAX = 300;

  private final AuditLog log;
  private final RequestSummary request;
  private Credentials caller = Credentials.ANONYMOUS;
  private ObservedRights rights = new ObservedRights(CollectionRights.ALL);
  private final Map<String, String> details = new TreeMap<>();
  private @Nullable String keyId;
  private @Nullable String loginFailure;
  private boolean isAdmitted;
  private boolean isDenied;

  AuditEntry(AuditLog log, RequestSummary request) {
    this.log = log;
    this.request = request;
  }

  @Override
  public Credentials identify(Credentials identified) {
    caller = identified;
    rights = new ObservedRights(identified.principal().rights());
    return identified.with(identified.principal().with(rights));
  }

  @Override
  public void noteFailedLogin(String reason) {
    loginFailure = reason.substring(0, Math.min(reason.length(), REASON_CHARACTERS_MAX));
  }

  @Override
  public void noteDenial() {
    isDenied = true;
  }

  @Override
  public void admit(HttpCall.Request received) {
    Operation operation = Objects.requireNonNull(request.operation());
    if (operation.isApi()) {
      log.requireWritable();
    }
    isAdmitted = true;
    if (AuditEvent.of(operation) == AuditEvent.RIGHTS
        && received.body().length > AuditDetails.BODY_BYTES_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE,
          "the request is too large for the audit log",
          "MaxBytes",
          AuditDetails.BODY_BYTES_MAX);
    }
    noteArguments(received.query(), received.body());
  }

  @Override
  public void noteKey(@Nullable String id) {
    keyId = id;
  }

  @Override
  public void noteArguments(Map<String, List<String>> query, byte[] body) {
    if (AuditEvent.of(Objects.requireNonNull(request.operation())).level
        == AuditSettings.Level.ADMIN) {
      details.putAll(AuditDetails.of(query, body));
    }
  }

  @Override
  public void end(Response response) {
    AuditEvent event = event(response.status());
    if (event == null || !log.includes(event.level)) {
      return;
    }
    String user = caller.principal().did();
    if (!isAdmitted
        && caller.login().isEmpty()
        && !log.takesRejection(request.address(), Objects.requireNonNullElse(keyId, user))) {
      return;
    }
    if (request.transaction() != 0 && (event == AuditEvent.RIGHTS || event == AuditEvent.ADMIN)) {
      log.noteInTransaction(request.transaction(), event);
    }
    JsonWriter line = log.line(event.word());
    optional(line, "user", user);
    optional(line, "login", caller.login());
    optional(line, "key", keyId);
    line.name("address").string(request.address().getHostAddress());
    line.name("method").string(request.method());
    optional(line, "path", request.path());
    if (request.transaction() != 0) {
      line.name("transaction").number(request.transaction());
    }
    names(line, "read", rights.read);
    names(line, "written", rights.written);
    names(line, "documents", rights.denied);
    if (event == AuditEvent.RIGHTS || event == AuditEvent.ADMIN) {
      AuditDetails.ofResult(response).forEach(details::putIfAbsent);
    }
    boolean isOk = event != AuditEvent.DENIED && isSuccess(response);
    if (!details.isEmpty()) {
      line.name("details").beginObject();
      details.forEach((name, value) -> line.name(name).string(AuditDetails.shorten(value, isOk)));
      line.endObject();
    }
    optional(line, "reason", loginFailure);
    log.write(line.name("status").number(response.status()).name("ok").bool(isOk));
  }

  private @Nullable AuditEvent event(int status) {
    Operation operation = request.operation();
    if (loginFailure != null) {
      return AuditEvent.LOGIN_FAILED;
    }
    if (status == 401 && request.path().equals(NODE_IDENTITY)) {
      return null;
    }
    if (status == 401 || status == 403 || isDenied || rights.isDenied) {
      return AuditEvent.DENIED;
    }
    if (!isAdmitted
        || operation == null
        || (!operation.isApi() && operation.permission() == null)) {
      return null;
    }
    AuditEvent event = AuditEvent.of(operation);
    if (event == AuditEvent.WRITE && operation.tag().equals("transaction")) {
      return log.eventOfEnd(request.transaction());
    }
    return event == AuditEvent.READ && !rights.written.isEmpty() ? AuditEvent.WRITE : event;
  }

  private static boolean isSuccess(Response response) {
    int length = GRAPHQL_ERRORS.length;
    return switch (response) {
      case Response.Uncached uncached -> isSuccess(uncached.response());
      case Response.Framed framed -> isSuccess(framed.json());
      case Response.Buffered body
          when body.length() >= length
              && Arrays.equals(body.bytes(), 0, length, GRAPHQL_ERRORS, 0, length) ->
          false;
      default -> response.status() < 400;
    };
  }

  private static void optional(JsonWriter line, String name, @Nullable String value) {
    if (value != null && !value.isEmpty()) {
      line.name(name).string(value);
    }
  }

  private static void names(JsonWriter line, String name, Set<String> collections) {
    if (!collections.isEmpty()) {
      line.name(name).beginArray();
      new TreeSet<>(collections).forEach(line::string);
      line.endArray();
    }
  }
}
