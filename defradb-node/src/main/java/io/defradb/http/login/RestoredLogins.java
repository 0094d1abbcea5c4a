package io.defradb.http.login;

import io.defradb.acp.CollectionRights;
import io.defradb.acp.NodeAccess;
import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.fleet.description.Role;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes API keys, roles and relations to the node away in a restored store, and describes each
 * change. For one thread.
 */
public final class RestoredLogins {
  private final LoginStore store;
  private final Holdings holdings;
  private final NodeAccess node;
  private final List<String> ended = new ArrayList<>();

  public RestoredLogins(Transaction transaction, InstantSource clock) {
    this.store = new LoginStore(transaction.local(), Map.of(), clock);
    this.holdings = new Holdings(store, transaction);
    this.node = transaction.nodeAccess();
  }

  /** Describes what was taken away. */
  public List<String> ended() {
    return ended;
  }

  /** Ends the rights that were given after a time. Returns false if some of them are unknown. */
  public boolean undoAfter(Instant time) {
    var history = new LoginHistory(store.local());
    boolean isKnown = history.reaches(time);
    Map<String, List<byte[]>> earlier = history.valuesSince(time);
    store.keys().stream().filter(key -> key.created().isAfter(time)).forEach(this::revoke);
    earlier.forEach((record, values) ->
        limit(
            record.substring(0, 1),
            record.substring(1),
            values.getFirst().length == 0 ? null : values.getFirst()));
    endRelations(
        (relation, actor) -> node.relationsOf(actor).getOrDefault(relation, time).isAfter(time));
    return isKnown;
  }

  /**
   * Ends the rights that a later state of the store does not have, unless they were given after a
   * time.
   */
  public void limitTo(Transaction newer, Instant grantedUntil) {
    var later = new LoginStore(newer.local(), Map.of(), store.clock());
    Map<String, List<byte[]>> changedSince =
        new LoginHistory(store.local()).valuesSince(grantedUntil);
    for (ApiKey key : store.keys()) {
      ApiKey next = key.created().isAfter(grantedUntil) ? key : later.key(key.id());
      if (next == null) {
        revoke(key);
      } else if (!next.roles().containsAll(key.roles())) {
        store.setRoles(key, common(key.roles(), next.roles()));
        ended.add("roles of the API key " + key.name());
      }
    }
    Map.of(
            LoginStore.ROLE,
            store.roleNames(),
            LoginStore.GRANT,
            store.byPrincipal(LoginStore.GRANT).keySet(),
            LoginStore.BLOCKED,
            later.blocked().keySet())
        .forEach((kind, names) ->
            names.forEach(name ->
                limitOlderPart(kind, name, later.get(kind, name), changedSince.get(kind + name))));
    if (newer.nodeAccess().owner() != null) {
      endRelations((relation, actor) ->
          !newer.nodeAccess().relationsOf(actor).containsKey(relation)
              && !node.relationsOf(actor)
                  .getOrDefault(relation, grantedUntil)
                  .isAfter(grantedUntil));
    }
  }

  /** Limits a record. If it has had {@code earlier} values, only what they all share can end. */
  private void limitOlderPart(
      String kind, String name, byte @Nullable [] other, @Nullable List<byte[]> earlier) {
    if (earlier == null) {
      limit(kind, name, other);
    } else if (kind.equals(LoginStore.ROLE)) {
      limitOlderPartOfRole(name, decodeRole(other), earlier);
    } else {
      List<Set<String>> values =
          earlier.stream().map(it -> LoginStore.decodeNames(it.length == 0 ? null : it)).toList();
      Set<String> others = LoginStore.decodeNames(other);
      Predicate<String> wasAlwaysGranted =
          role -> values.stream().allMatch(it -> it.contains(role));
      if (kind.equals(LoginStore.BLOCKED)) {
        values.forEach(others::removeAll); // this store has ended these blocks later
      }
      if (store.change(
          kind,
          name,
          roles ->
              kind.equals(LoginStore.BLOCKED)
                  ? roles.addAll(others)
                  : roles.removeIf(wasAlwaysGranted.and(role -> !others.contains(role))))) {
        ended.add("roles of " + name);
      }
    }
  }

  private void limitOlderPartOfRole(String name, Role other, List<byte[]> earlier) {
    Role role = store.role(name);
    if (role != null) {
      List<Role> values = earlier.stream().map(RestoredLogins::decodeRole).toList();
      limitRole(
          name,
          new Role(
              allowed(role.read(), values.stream().map(Role::read), other.read()),
              allowed(role.write(), values.stream().map(Role::write), other.write())));
    }
  }

  /** Returns the collections that another copy allows, and those that this store has added. */
  private static Set<String> allowed(
      Set<String> own, Stream<Set<String>> earlier, Set<String> other) {
    Set<String> always = earlier.reduce(own, RestoredLogins::common);
    Set<String> allowed = new TreeSet<>(other);
    if (!always.contains(CollectionRights.EVERY)) {
      own.stream().filter(it -> !always.contains(it)).forEach(allowed::add);
    }
    return allowed;
  }

  /** Returns a role without collections for a missing record. */
  private static Role decodeRole(byte @Nullable [] stored) {
    return stored == null || stored.length == 0
        ? new Role(Set.of(), Set.of())
        : LoginStore.decodeRole(stored);
  }

  /** Takes over the owner of another state of the store, and enables access control if it has. */
  public void adoptOwner(String owner, boolean isEnabled) {
    if (node.owner() == null) {
      node.configure(owner);
      ended.add("administration by everybody");
    } else if (!owner.equals(node.owner())) {
      ended.add("the former owner " + node.owner());
      node.replaceOwner(Principal.NODE, owner);
    }
    if (node.status() == NodeAccess.Status.DISABLED && isEnabled) {
      node.reEnable(Principal.NODE);
      ended.add("administration by everybody");
    }
  }

  private void revoke(ApiKey key) {
    store.revoke(key.id());
    ended.add("the API key " + key.name() + " (" + key.id() + ")");
  }

  /**
   * Limits a record to what another value of it allows; {@code null} = that record does not exist.
   */
  private void limit(String kind, String name, byte @Nullable [] other) {
    if (kind.equals(LoginStore.ROLE)) {
      limitRole(name, other == null ? null : LoginStore.decodeRole(other));
      return;
    }
    Set<String> others = LoginStore.decodeNames(other);
    if (store.change(
        kind,
        name,
        roles ->
            kind.equals(LoginStore.BLOCKED) ? roles.addAll(others) : roles.retainAll(others))) {
      ended.add("roles of " + name);
    }
  }

  private void limitRole(String name, @Nullable Role other) {
    Role role = store.role(name);
    if (role == null) {
      return;
    }
    if (other == null) {
      store.deleteRole(name);
      ended.add("the role " + name);
      return;
    }
    var limited = new Role(common(role.read(), other.read()), common(role.write(), other.write()));
    if (!limited.equals(role)) {
      store.setRole(name, limited);
      ended.add("collections of the role " + name);
    }
  }

  private static Set<String> common(Set<String> own, Set<String> other) {
    if (other.contains(CollectionRights.EVERY)) {
      return own;
    }
    return own.contains(CollectionRights.EVERY)
        ? other
        : own.stream().filter(other::contains).collect(Collectors.toSet());
  }

  private void endRelations(BiPredicate<String, String> hasEnded) {
    holdings
        .nodeActors()
        .forEach((relation, actors) -> {
          for (String actor : actors) {
            if (!relation.equals("owner") && hasEnded.test(relation, actor)) {
              node.end(relation, actor);
              ended.add("the relationship " + relation + " of " + actor);
            }
          }
        });
  }
}
