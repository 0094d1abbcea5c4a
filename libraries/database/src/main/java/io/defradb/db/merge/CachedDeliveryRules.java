package io.defradb.db.merge;

import io.defradb.db.Catalog;
import io.defradb.db.WriteFilter;
import io.defradb.db.log.Origin;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the decisions of {@link DeliveryRules} for one transaction, whose commits usually have the
 * same peer, collection and signer. Not thread-safe.
 */
final class CachedDeliveryRules implements DeliveryRules {
  private final DeliveryRules rules;
  private final Map<List<String>, Boolean> received = new HashMap<>();
  private final Map<List<String>, Boolean> admitted = new HashMap<>();
  private final Map<String, Boolean> filtered = new HashMap<>();
  private final Map<List<Object>, Optional<WriteFilter>> filters = new HashMap<>();

  CachedDeliveryRules(DeliveryRules rules) {
    this.rules = rules;
  }

  @Override
  public boolean isEnforced() {
    return rules.isEnforced();
  }

  @Override
  public boolean receives(String peerId, CollectionVersion collection) {
    return received.computeIfAbsent(
        List.of(peerId, collection.versionId()), any -> rules.receives(peerId, collection));
  }

  @Override
  public boolean admitsSigner(String peerId, CollectionVersion collection, String signer) {
    return admitted.computeIfAbsent(
        List.of(peerId, collection.versionId(), signer),
        any -> rules.admitsSigner(peerId, collection, signer));
  }

  @Override
  public boolean filtersWrites(String peerId) {
    return filtered.computeIfAbsent(peerId, rules::filtersWrites);
  }

  @Override
  public Optional<WriteFilter> writeFilter(
      Origin origin, CollectionVersion collection, String signer, Catalog catalog) {
    return filters.computeIfAbsent(
        List.of(origin, collection.versionId(), signer),
        any -> rules.writeFilter(origin, collection, signer, catalog));
  }
}
