package io.defradb.db.merge;

import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Caches the decisions of {@link DeliveryRules} for one transaction, whose commits usually have the
 * same peer, collection and signer. Not thread-safe.
 */
final class CachedDeliveryRules implements DeliveryRules {
  private final DeliveryRules rules;
  private final Map<List<String>, Boolean> received = new HashMap<>();
  private final Map<List<String>, Boolean> admitted = new HashMap<>();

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
}
