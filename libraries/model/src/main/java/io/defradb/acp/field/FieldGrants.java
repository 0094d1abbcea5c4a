package io.defradb.acp.field;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.RelationshipState;
import io.defradb.acp.policy.Policy;
import io.defradb.schema.CollectionVersion;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Limits the relationships that a peer sends, so that a node cannot give itself access to fields.
 *
 * @param link a collection's link to {@code policy}
 */
public record FieldGrants(Policy policy, CollectionVersion.Policy link) {
  /**
   * Returns {@code merged} without the changes since {@code known} that open a field to an actor.
   */
  public DocumentRights withoutGains(DocumentRights known, DocumentRights merged) {
    var accepted = new TreeMap<>(known.relationships());
    merged
        .relationships()
        .forEach((key, state) -> {
          RelationshipState former = accepted.getOrDefault(key, RelationshipState.ABSENT);
          if (former.isGranted() == state.isGranted()
              || !isGain(accepted, key, state.isGranted(), merged.owner())) {
            accepted.put(key, state);
          }
        });
    return new DocumentRights(merged.owner(), merged.creator(), accepted);
  }

  private boolean isGain(
      Map<DocumentRights.Key, RelationshipState> states,
      DocumentRights.Key changed,
      boolean isGranted,
      String owner) {
    String resource = link.resourceName();
    if (isGranted
        && policy.hasRelation(resource, changed.relation())
        && policy.relations(resource).stream()
            .anyMatch(other -> policy.manages(resource, changed.relation(), other))) {
      return true; // a manager could grant further relations on another node
    }
    Set<String> actors = new HashSet<>(Set.of(changed.actor()));
    if (changed.actor().equals("*")) {
      actors.add(owner);
      states.keySet().forEach(key -> actors.add(key.actor()));
    }
    Predicate<DocumentRights.Key> before =
        key -> states.getOrDefault(key, RelationshipState.ABSENT).isGranted();
    Predicate<DocumentRights.Key> after = key -> key.equals(changed) ? isGranted : before.test(key);
    return actors.stream()
        .anyMatch(actor ->
            !permissions(actor, owner, before).containsAll(permissions(actor, owner, after)));
  }

  private Set<String> permissions(
      String actor, String owner, Predicate<DocumentRights.Key> isGranted) {
    Predicate<String> hasRelation =
        relation ->
            relation.equals(Policy.OWNER)
                ? actor.equals(owner)
                : isGranted.test(new DocumentRights.Key(relation, actor))
                    || isGranted.test(new DocumentRights.Key(relation, "*"));
    return link.fields().values().stream()
        .flatMap(field -> field.permissions().stream())
        .filter(name -> policy.isGranted(link.resourceName(), name, hasRelation))
        .collect(Collectors.toSet());
  }
}
