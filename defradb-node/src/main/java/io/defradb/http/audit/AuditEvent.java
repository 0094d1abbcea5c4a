package io.defradb.http.audit;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.audit.AuditSettings.Level;
import java.util.Locale;
import java.util.Set;

/**
 * The kind of a request in the audit log. It is derived from the operation, so a new route has one.
 */
enum AuditEvent {
  LOGIN_FAILED(Level.ADMIN),
  DENIED(Level.ADMIN),
  RIGHTS(Level.ADMIN),
  ADMIN(Level.ADMIN),
  WRITE(Level.WRITE),
  READ(Level.READ);

  private static final Set<String> TAGS_OF_RIGHTS = Set.of("acp", "login");

  /** The tags of operations whose method does not tell whether they write. */
  private static final Set<String> TAGS_OF_QUERIES = Set.of("graphql", "ccip");

  final Level level;

  AuditEvent(Level level) {
    this.level = level;
  }

  /**
   * Returns the event of an admitted request; a GraphQL request counts as a read until it writes.
   */
  static AuditEvent of(Operation operation) {
    boolean isGet = operation.method() == Method.GET;
    if (!isGet && TAGS_OF_RIGHTS.contains(operation.tag())) {
      return RIGHTS;
    }
    Permission permission = operation.permission();
    if (permission == null) {
      return isGet || TAGS_OF_QUERIES.contains(operation.tag()) ? READ : WRITE;
    }
    return switch (permission) {
      case METRICS_READ, PEER_READ, NAC_STATUS -> isGet ? READ : ADMIN;
      case FEED_CONSUME -> operation.method() == Method.DELETE ? ADMIN : READ;
      case FEED_INGEST -> isGet ? READ : operation.method() == Method.POST ? WRITE : ADMIN;
      default -> ADMIN;
    };
  }

  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
