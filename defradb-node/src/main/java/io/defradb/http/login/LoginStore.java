package io.defradb.http.login;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Role;
import io.defradb.http.LocalAdministration;
import io.defradb.multiformats.Bytes;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the API keys, the roles and their grants within one transaction. {@code
 * docs/formats/access.md} shows the records.
 *
 * @param fleetRoles the roles of the node's fleet, which take precedence over the node's own
 */
public record LoginStore(LocalState local, Map<String, Role> fleetRoles, InstantSource clock) {
  /** The principal that stands for every caller that has logged in. */
  public static final String EVERYBODY = "*";

  private static final String KEY = "k";
  static final String ROLE = "r";
  static final String GRANT = "g";
  static final String BLOCKED = "b";

  private static final int VERSION = 1;

  /** The history of logins stores the former values of all kinds in this form. */
  static final Codec<byte[]> ENCODED = Codec.BYTES.map(Bytes::unsafeArray, Bytes::wrap);

  private static final LocalTable<String, Boolean> RETIRED =
      LocalTable.of(RecordKind.RETIRED_LOGIN, Codec.UTF8, Codec.EMPTY.after(VERSION));

  /** The limit for each kind of record, since lists are returned whole. */
  private static final int RECORDS_MAX = RecordKind.LOGIN.max();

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
    RETIRED.delete(local, key.principal());
  }

  /** Returns the keys that act as a principal. */
  public List<ApiKey> keysOf(String principal) {
    return keys().stream().filter(key -> key.principal().equals(principal)).toList();
  }

  /** Returns whether the last key of a principal was revoked. */
  public boolean isRetired(String principal) {
    return RETIRED.contains(local, principal);
  }

  /** Returns whether an administrator's key was revoked, or its ID has another secret. */
  public boolean isRevoked(ApiKey key) {
    ApiKey stored = key(key.id());
    return stored == null ? RETIRED.contains(local, key.id()) : !stored.hash().equals(key.hash());
  }

  /** Deletes a key. Throws KEY_NOT_FOUND. */
  public ApiKey revoke(String id) {
    ApiKey key = key(id);
    if (key == null) {
      throw new DefraException(ErrorCode.KEY_NOT_FOUND, "no API key has this ID");
    }
    table(KEY).delete(local, id);
    if (key.name().equals(LocalAdministration.KEY_NAME)) {
      RETIRED.put(local, id, true); // the next start would store the key again
    }
    if (keysOf(key.principal()).stream().noneMatch(it -> it.isValid(clock.instant()))) {
      RETIRED.put(local, key.principal(), true);
    }
    return key;
  }

  public @Nullable Role role(String name) {
    Role shared = fleetRoles.get(name);
    byte[] stored = shared == null ? get(ROLE, name) : null;
    return stored == null ? shared : decodeRole(stored);
  }

  static Role decodeRole(byte[] stored) {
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
    remember(ROLE, name);
    put(ROLE, name, encode(List.of(role.read(), role.write())));
  }

  /**
   * Deletes a role of the node, also from principals and keys, so that a new role begins without
   * holders.
   */
  public void deleteRole(String name) {
    requireOwn(name);
    requireRole(name);
    remember(ROLE, name);
    table(ROLE).delete(local, name);
    list(GRANT)
        .keySet()
        .forEach(principal -> change(GRANT, principal, roles -> roles.remove(name)));
    keys().forEach(key -> withdraw(name, key));
  }

  /** Returns the roles that are granted to exactly this principal. */
  public Set<String> granted(String principal) {
    return decodeNames(get(GRANT, principal));
  }

  /**
   * Returns the names of all roles of a login.
   *
   * @param carried the roles of its API key, or those in its token
   */
  public Set<String> rolesOf(String principal, Set<String> carried) {
    Set<String> roles = new TreeSet<>(carried);
    roles.removeAll(decodeNames(get(BLOCKED, principal)));
    roles.addAll(granted(principal));
    roles.addAll(granted(EVERYBODY));
    return roles;
  }

  /** Returns the roles by principal, whether they are granted or belong to its API keys. */
  public Map<String, Set<String>> holders() {
    Map<String, Set<String>> holders = byPrincipal(GRANT);
    keys()
        .forEach(key ->
            holders.computeIfAbsent(key.principal(), _ -> new TreeSet<>()).addAll(key.roles()));
    return holders;
  }

  /** Returns, by principal, the roles that are ignored in its tokens. */
  public Map<String, Set<String>> blocked() {
    return byPrincipal(BLOCKED);
  }

  Map<String, Set<String>> byPrincipal(String kind) {
    Map<String, Set<String>> roles = new TreeMap<>();
    list(kind).forEach((principal, stored) -> roles.put(principal, decodeNames(stored)));
    return roles;
  }

  /** Grants a role, and returns whether that is a change. */
  public boolean grant(String role, String principal) {
    requireRole(role);
    change(BLOCKED, principal, roles -> roles.remove(role));
    return change(GRANT, principal, roles -> roles.add(role));
  }

  /** Takes a role from a principal and from its API keys, and returns whether that is a change. */
  public boolean withdraw(String role, String principal) {
    boolean isChanged = change(GRANT, principal, roles -> roles.remove(role));
    for (ApiKey key : keysOf(principal)) {
      isChanged |= withdraw(role, key);
    }
    return isChanged;
  }

  private boolean withdraw(String role, ApiKey key) {
    Set<String> roles = new TreeSet<>(key.roles());
    boolean isChanged = roles.remove(role);
    if (isChanged) {
      setRoles(key, roles);
    }
    return isChanged;
  }

  void setRoles(ApiKey key, Set<String> roles) {
    put(
        KEY,
        key.id(),
        new ApiKey(key.id(), key.name(), roles, key.hash(), key.created(), key.expires()).encode());
  }

  /**
   * Ignores a role in the tokens of a principal until it is granted, and returns whether that is a
   * change.
   */
  public boolean block(String role, String principal) {
    return change(BLOCKED, principal, roles -> roles.add(role));
  }

  /** Changes the roles in a record. {@code change} returns whether it has altered them. */
  boolean change(String kind, String principal, Predicate<Set<String>> change) {
    Set<String> roles = decodeNames(get(kind, principal));
    if (!change.test(roles)) {
      return false;
    }
    remember(kind, principal);
    if (roles.isEmpty()) {
      table(kind).delete(local, principal);
    } else {
      put(kind, principal, encode(List.of(roles)));
    }
    return true;
  }

  private void remember(String kind, String name) {
    new LoginHistory(local).add(clock.instant(), kind + name, get(kind, name));
  }

  static Set<String> decodeNames(byte @Nullable [] stored) {
    return stored == null ? new TreeSet<>() : names(source(stored));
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

  byte @Nullable [] get(String kind, String name) {
    return table(kind).get(local, name).orElse(null);
  }

  private void put(String kind, String name, byte[] value) {
    if (get(kind, name) == null && table(kind).count(local) >= RECORDS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE,
          "too many API keys, roles or principals with roles",
          "Max",
          RECORDS_MAX);
    }
    table(kind).put(local, name, value);
  }

  private Map<String, byte[]> list(String kind) {
    return table(kind).all(local);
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

  private static LocalTable<String, byte[]> table(String kind) {
    return LocalTable.of(RecordKind.LOGIN, kind.charAt(0), Codec.UTF8, ENCODED);
  }
}
