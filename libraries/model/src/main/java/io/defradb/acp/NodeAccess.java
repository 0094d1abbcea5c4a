package io.defradb.acp;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks and manages the permissions of callers to administer a node, within one database
 * transaction. Once configured, it stays configured across restarts; only its own operations change
 * its state. Errors are FORBIDDEN, or INVALID_ARGUMENT for an operation that is impossible in the
 * current state. For one thread.
 */
public final class NodeAccess {
  private static final StoredPolicy POLICY = NodePolicy.make();
  private static final AccessKeys KEYS = AccessKeys.NODE;
  private static final Relationships.Target NODE =
      new Relationships.Target(NodePolicy.RESOURCE, NodePolicy.OBJECT);
  private static final int FORMAT = 1;
  private static final String NOT_AUTHORIZED = "not authorized to perform operation";

  private final AccessStore store;
  private final Relationships relationships;

  /** The state of node access control. Its texts are part of the API. */
  public enum Status {
    NOT_CONFIGURED("not configured"),
    ENABLED("enabled"),
    DISABLED("disabled temporarily");

    private final String text;

    Status(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  /** The operations that need a relation to the node. The names are values of a setting. */
  @PublicApi
  public enum Scope {
    /** Access control itself and purge, as in the Go node. */
    ACCESS,
    /** All operations that change the node or show its configuration. */
    NODE,
    /** The operations of {@link #NODE} and the metrics page. */
    METRICS;

    /**
     * Returns whether this scope requires a permission. False for those that the operations of
     * access control check themselves, in any scope.
     */
    boolean covers(Permission permission) {
      return switch (permission) {
        case NAC_RE_ENABLE, NAC_DISABLE, NAC_PURGE, NAC_STATUS -> false;
        case NAC_RELATION_ADD, NAC_RELATION_DELETE -> false;
        case LOGIN_MANAGE, ACTIVITY_MANAGE -> true;
        case METRICS_READ -> this == METRICS;
        default -> this != ACCESS;
      };
    }
  }

  /** The permissions on the node. */
  public enum Permission {
    DAC_BYPASS,
    DAC_ENABLE,
    DAC_DISABLE,
    DAC_PURGE,
    DAC_STATUS,
    DAC_RELATION_ADD,
    DAC_RELATION_DELETE,
    DAC_POLICY_ADD,
    NAC_RE_ENABLE,
    NAC_DISABLE,
    NAC_PURGE,
    NAC_STATUS,
    NAC_RELATION_ADD,
    NAC_RELATION_DELETE,
    SCHEMA_CHANGE,
    LENS_CHANGE,
    PEER_READ,
    PEER_CHANGE,
    BACKUP_EXPORT,
    BACKUP_IMPORT,
    NODE_DUMP,
    FEED_CONSUME,
    FEED_INGEST,
    METRICS_READ,
    DOCUMENT_ERASE,
    LOGIN_MANAGE,
    ACTIVITY_MANAGE;

    /** Returns the name used in the policy and in error messages. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public NodeAccess(AccessStore store, InstantSource clock) {
    this.store = store;
    this.relationships = new Relationships(store, KEYS, POLICY, clock);
  }

  public Status status() {
    byte[] state = store.get(KEYS.state());
    if (state == null) {
      return Status.NOT_CONFIGURED;
    }
    if (state.length != 2 || state[0] != FORMAT || state[1] < 1 || state[1] > 2) {
      throw new DefraException(
          ErrorCode.CORRUPT, "the state of node access control can not be read");
    }
    return state[1] == 1 ? Status.ENABLED : Status.DISABLED;
  }

  private void become(Status status) {
    store.put(KEYS.state(), new byte[] {FORMAT, (byte) status.ordinal()});
  }

  /**
   * Enables node access control for the first time.
   *
   * @param owner DID of the owner, who has all permissions
   */
  public void configure(String owner) {
    relationships.register(NODE, owner);
    become(Status.ENABLED);
  }

  public void disable(Principal principal) {
    requireConfigured();
    if (status() == Status.DISABLED) {
      throw refused("node acp is already disabled");
    }
    require(principal, Permission.NAC_DISABLE);
    become(Status.DISABLED);
  }

  public void reEnable(Principal principal) {
    requireConfigured();
    if (status() == Status.ENABLED) {
      throw refused("node acp is already enabled");
    }
    require(principal, Permission.NAC_RE_ENABLE);
    become(Status.ENABLED);
  }

  /** Returns whether {@code actor}, a DID or {@code *}, had the relation already. */
  public boolean addRelationship(Principal principal, String relation, String actor) {
    requireConfigured();
    require(principal, Permission.NAC_RELATION_ADD);
    requireRelationships(principal);
    return relationships.add(NODE, relation, principal.did(), actor);
  }

  /** Returns whether {@code actor}, a DID or {@code *}, had the relation. */
  public boolean removeRelationship(Principal principal, String relation, String actor) {
    requireConfigured();
    require(principal, Permission.NAC_RELATION_DELETE);
    requireRelationships(principal);
    return relationships.remove(NODE, relation, principal.did(), actor);
  }

  /**
   * Returns the actors of each relation to the node, including {@code owner}.
   *
   * @param keys lists the keys of the {@link AccessStore} that begin with a prefix
   */
  public SortedMap<String, List<String>> actors(Function<byte[], List<byte[]>> keys) {
    SortedMap<String, List<String>> actors = new TreeMap<>();
    String owner = relationships.owner(NODE);
    if (owner != null) {
      actors.put("owner", List.of(owner));
    }
    byte[] prefix = KEYS.relationships(POLICY.number(), NODE.resource(), NODE.object());
    for (byte[] key : keys.apply(prefix)) {
      List<String> texts = AccessKeys.texts(key, prefix.length);
      actors.computeIfAbsent(texts.get(0), relation -> new ArrayList<>()).add(texts.get(1));
    }
    return actors;
  }

  /** Returns the owner's DID; {@code null} if node access control is not configured. */
  public @Nullable String owner() {
    return relationships.owner(NODE);
  }

  /** Returns when the owner was set; {@code null} if node access control is not configured. */
  public @Nullable Instant ownerSince() {
    byte[] record = store.get(KEYS.owner(POLICY.number(), NODE.resource(), NODE.object()));
    return record == null ? null : Relationships.time(record);
  }

  /**
   * Replaces the owner, who then has no relation to the node. Only the owner and the node itself
   * may do that.
   */
  public void replaceOwner(Principal principal, String next) {
    requireConfigured();
    String former = Objects.requireNonNull(owner());
    if (!principal.isTrusted() && !principal.did().equals(former)) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, "only the owner and the node's own identity may replace the owner");
    }
    store.delete(KEYS.owner(POLICY.number(), NODE.resource(), NODE.object()));
    relationships.register(NODE, next);
    relationsOf(former).keySet().forEach(relation -> end(relation, former));
  }

  /** Returns the relations that are granted to exactly this actor, with the time of each grant. */
  public SortedMap<String, Instant> relationsOf(String actor) {
    SortedMap<String, Instant> relations = new TreeMap<>();
    for (String relation : POLICY.policy().relations(NODE.resource())) {
      byte[] record = store.get(key(relation, actor));
      if (record != null) {
        relations.put(relation, Relationships.time(record));
      }
    }
    return relations;
  }

  /** Removes a relationship without checking a caller. */
  public void end(String relation, String actor) {
    store.delete(key(relation, actor));
  }

  private static byte[] key(String relation, String actor) {
    return KEYS.relationship(POLICY.number(), NODE.resource(), NODE.object(), relation, actor);
  }

  private void requireRelationships(Principal principal) {
    if (status() != Status.ENABLED) {
      throw DocumentAccess.notAvailable();
    }
    if (principal.isAnonymous()) {
      throw refused("node acp relationship operation requires identity");
    }
  }

  private void requireConfigured() {
    if (status() == Status.NOT_CONFIGURED) {
      throw refused("node acp is not configured");
    }
  }

  /** Requires a permission if {@code scope} covers it; the error names the permission. */
  public void require(Principal principal, Permission permission, Scope scope) {
    if (scope.covers(permission) && !isAllowed(principal, permission)) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, NOT_AUTHORIZED, "Permission", permission.word());
    }
  }

  /** Like {@link #require(Principal, Permission, Scope)}, but also while it is disabled. */
  public void requireEvenIfDisabled(Principal principal, Permission permission, Scope scope) {
    if (scope.covers(permission)
        && status() != Status.NOT_CONFIGURED
        && !holds(principal, permission)) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, NOT_AUTHORIZED, "Permission", permission.word());
    }
  }

  /**
   * Requires a permission. While access control is not enabled, everyone has all permissions except
   * that to enable it again.
   *
   * @throws DefraException FORBIDDEN
   */
  public void require(Principal principal, Permission permission) {
    if (!isAllowed(principal, permission)) {
      throw new DefraException(ErrorCode.FORBIDDEN, NOT_AUTHORIZED);
    }
  }

  /** Returns whether a principal is the node itself, or was given a permission that is enforced. */
  public boolean isGranted(Principal principal, Permission permission) {
    return principal.isTrusted()
        || (status() == Status.ENABLED && isAllowed(principal, permission));
  }

  /** Returns whether {@link #require(Principal, Permission)} passes. */
  public boolean isAllowed(Principal principal, Permission permission) {
    boolean isOpen = status() != Status.ENABLED && permission != Permission.NAC_RE_ENABLE;
    return isOpen || holds(principal, permission);
  }

  private boolean holds(Principal principal, Permission permission) {
    if (principal.isTrusted()) {
      return true;
    }
    String owner = relationships.owner(NODE);
    return owner != null
        && relationships.isGranted(NODE, owner, permission.word(), principal.did());
  }

  private static DefraException refused(String text) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, text);
  }
}
