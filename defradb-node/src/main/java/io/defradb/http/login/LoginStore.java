package io.defradb.http.login;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Role;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the API keys, the roles and their grants within one transaction. {@code
 * docs/formats/access.md} shows the records.
 *
 * @param fleetRoles the roles of the node's fleet, which take precedence over the node's own
 */
public record LoginStore(LocalState local, Map<String, Role> fleetRoles) {
  /** The principal that stands for every caller that has logged in. */
  public static final String EVERYBODY = "*";

  private static final String KEY = "k";
  private static final String ROLE = "r";
  private static final String GRANT = "g";
  private static final int VERSION = 1;

  /** The limit for each kind of record, since lists are returned whole. */
  private static final int RECORDS_MAX = 10_000;

  public @Nullable ApiKey key(String id) {
    byte[] stored = get(KEY, id);
    return stored == null ? null : ApiKey.decode(id, stored);
  }

  /** Returns the keys, the oldest first. */
  public List<ApiKey> keys() {
    return list(KEY).entrySet().stream()
        .map(it -> ApiKey.decode(it.getKey(), it.getValue()))
        .sorted(Comparator.comparing(ApiKey::created))
        .toList();
  }

  /** Stores a new key. Throws if one of its roles does not exist. */
  public void add(ApiKey key) {
    key.roles().forEach(this::requireRole);
    put(KEY, key.id(), key.encode());
  }

  /** Deletes a key. Throws KEY_NOT_FOUND. */
  public ApiKey revoke(String id) {
    ApiKey key = key(id);
    if (key == null) {
      throw new DefraException(ErrorCode.KEY_NOT_FOUND, "no API key has this ID");
    }
    local.delete(Space.LOGIN, bytes(KEY + id));
    return key;
  }

  public @Nullable Role role(String name) {
    Role shared = fleetRoles.get(name);
    byte[] stored = shared == null ? get(ROLE, name) : null;
    if (stored == null) {
      return shared;
    }
    ByteSource in = source(stored);
    return new Role(names(in), names(in));
  }

  /** Returns the names of the roles of the node and of its fleet, sorted. */
  public Set<String> roleNames() {
    Set<String> names = new TreeSet<>(list(ROLE).keySet());
    names.addAll(fleetRoles.keySet());
    return names;
  }

  /** Creates or replaces a role of the node. */
  public void setRole(String name, Role role) {
    requireOwn(name);
    put(ROLE, name, encode(List.of(role.read(), role.write())));
  }

  /**
   * Deletes a role of the node, also from principals and keys, so that a new role begins without
   * holders.
   */
  public void deleteRole(String name) {
    requireOwn(name);
    requireRole(name);
    local.delete(Space.LOGIN, bytes(ROLE + name));
    grants().keySet().forEach(principal -> withdraw(name, principal));
    for (ApiKey key : keys()) {
      Set<String> roles = new TreeSet<>(key.roles());
      if (roles.remove(name)) {
        put(
            KEY,
            key.id(),
            new ApiKey(key.id(), key.name(), roles, key.hash(), key.created(), key.expires())
                .encode());
      }
    }
  }

  /** Returns the roles that are granted to exactly this principal. */
  public Set<String> granted(String principal) {
    byte[] stored = get(GRANT, principal);
    return stored == null ? new TreeSet<>() : names(source(stored));
  }

  /** Returns the granted roles by principal. */
  public Map<String, Set<String>> grants() {
    Map<String, Set<String>> grants = new TreeMap<>();
    list(GRANT).forEach((principal, stored) -> grants.put(principal, names(source(stored))));
    return grants;
  }

  /** Grants a role, and returns whether that is a change. */
  public boolean grant(String role, String principal) {
    requireRole(role);
    Set<String> roles = granted(principal);
    boolean isNew = roles.add(role);
    put(GRANT, principal, encode(List.of(roles)));
    return isNew;
  }

  /** Revokes a grant, and returns whether that is a change. */
  public boolean withdraw(String role, String principal) {
    Set<String> roles = granted(principal);
    if (!roles.remove(role)) {
      return false;
    }
    if (roles.isEmpty()) {
      local.delete(Space.LOGIN, bytes(GRANT + principal));
    } else {
      put(GRANT, principal, encode(List.of(roles)));
    }
    return true;
  }

  private void requireRole(String name) {
    if (role(name) == null) {
      throw new DefraException(ErrorCode.KEY_NOT_FOUND, "role not found", "Name", name);
    }
  }

  private void requireOwn(String name) {
    if (fleetRoles.containsKey(name)) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the fleet defines this role: change it in the fleet file",
          "Name",
          name);
    }
  }

  private byte @Nullable [] get(String kind, String name) {
    return local.get(Space.LOGIN, bytes(kind + name));
  }

  private void put(String kind, String name, byte[] value) {
    if (get(kind, name) == null && local.count(Space.LOGIN, bytes(kind)) >= RECORDS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE,
          "too many API keys, roles or principals with roles",
          "Max",
          RECORDS_MAX);
    }
    local.put(Space.LOGIN, bytes(kind + name), value);
  }

  private Map<String, byte[]> list(String kind) {
    Map<String, byte[]> records = new TreeMap<>();
    for (LocalState.Entry entry : local.list(Space.LOGIN, bytes(kind))) {
      records.put(new String(entry.key(), StandardCharsets.UTF_8).substring(1), entry.value());
    }
    return records;
  }

  private static byte[] encode(List<Set<String>> lists) {
    var out = new ByteSink().octet(VERSION);
    for (Set<String> names : lists) {
      out.varint(names.size());
      names.forEach(out::text);
    }
    return out.toBytes();
  }

  private static ByteSource source(byte[] stored) {
    var in = new ByteSource(stored);
    if (in.octet() != VERSION) {
      throw ByteSource.corrupt(null);
    }
    return in;
  }

  private static Set<String> names(ByteSource in) {
    return new TreeSet<>(in.list(ByteSource::text));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
