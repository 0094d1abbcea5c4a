package io.defradb.acp;

import io.defradb.acp.policy.PolicyParser;
import java.time.InstantSource;

/**
 * Implements document access control with policies and relationships that are stored in the node's
 * own database. Documents stay protected however the node is started: only what is stored counts.
 */
public final class LocalAccessControl implements AccessControl {
  private final boolean isOffered;
  private final PublicDocuments publicDocuments;
  private final InstantSource clock;
  private final PolicyCache policies;

  /**
   * @param isOffered whether policies and relationships can be added before {@link
   *     RightsStore#enable} is called
   * @param parser reads new and stored policies
   */
  public LocalAccessControl(
      boolean isOffered,
      PublicDocuments publicDocuments,
      InstantSource clock,
      PolicyParser parser) {
    this.isOffered = isOffered;
    this.publicDocuments = publicDocuments;
    this.clock = clock;
    this.policies = new PolicyCache(parser);
  }

  @Override
  public DocumentAccess within(AccessStore store) {
    return new LocalDocumentAccess(store, isOffered, publicDocuments, clock, policies);
  }

  @Override
  public RightsStore rights(AccessSnapshot store, RightsStore.Listener listener) {
    return new RightsStore(store, policies, clock, listener);
  }
}
