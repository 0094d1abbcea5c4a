package io.defradb.acp;

import io.defradb.acp.policy.PolicyParser;
import io.defradb.cache.LruMap;
import io.defradb.multiformats.Bytes;
import java.util.Map;

/**
 * Caches parsed access control policies, so that permission checks do not parse the stored policy
 * text again. Its keys are complete stored records, so that a policy which another transaction
 * never committed has no effect. Safe for use by many threads.
 */
final class PolicyCache {
  private static final int POLICIES_MAX = 128;

  private final Map<Bytes, StoredPolicy> policies = new LruMap<>(POLICIES_MAX);
  private final PolicyParser parser;

  PolicyCache(PolicyParser parser) {
    this.parser = parser;
  }

  PolicyParser parser() {
    return parser;
  }

  StoredPolicy decode(byte[] record) {
    Bytes key = Bytes.wrap(record);
    synchronized (policies) {
      StoredPolicy known = policies.get(key);
      if (known == null) {
        known = StoredPolicy.decode(record, parser);
        policies.put(key, known);
      }
      return known;
    }
  }
}
