package io.defradb.sourcehub.chain;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.defradb.error.DefraException;
import io.defradb.sourcehub.chain.ChainConnection.AtHeight;
import io.defradb.sourcehub.wire.Acp;
import java.util.List;
import java.util.Optional;

/**
 * Reads policies, owners, relationships and decisions. All methods throw BUSY if the chain fails.
 */
public record AcpQueries(ChainConnection connection, Profile profile) {
  /** Returns a policy; empty if the chain does not have it. */
  public Optional<Acp.Policy> policy(String id, long height) {
    var request = Acp.PolicyRequest.newBuilder().setId(id).build();
    Acp.Policy policy;
    try {
      policy =
          query("Policy", request, Acp.PolicyResponse.parser(), height)
              .value()
              .getRecord()
              .getPolicy();
    } catch (DefraException failure) {
      if (failure.getMessage().contains("NOT_FOUND")) { // the status is UNKNOWN
        return Optional.empty();
      }
      throw failure;
    }
    if (!policy.getId().equals(id)) {
      throw ChainErrors.implausible("it has sent another policy than " + id);
    }
    return Optional.of(policy);
  }

  /** Returns whether an object has an owner. */
  public boolean isRegistered(String policyId, Acp.Entity object) {
    var request = Acp.OwnerRequest.newBuilder().setPolicyId(policyId).setObject(object).build();
    return query("ObjectOwner", request, Acp.OwnerResponse.parser(), ChainConnection.NEWEST)
        .value()
        .getIsRegistered();
  }

  /** Returns the newest relationships of all objects of a resource, including their owners. */
  public AtHeight<List<Acp.RelationshipRecord>> relationships(String policyId, String resource) {
    var all =
        Acp.FilterRequest.WildcardSelector.newBuilder()
            .setWildcard(Acp.Empty.getDefaultInstance())
            .build();
    var request =
        Acp.FilterRequest.newBuilder()
            .setPolicyId(policyId)
            .setSelector(
                Acp.FilterRequest.Selector.newBuilder()
                    .setObjects(Acp.FilterRequest.ObjectSelector.newBuilder().setResource(resource))
                    .setRelations(all)
                    .setSubjects(all))
            .build();
    var response =
        query("FilterRelationships", request, Acp.FilterResponse.parser(), ChainConnection.NEWEST);
    return new AtHeight<>(response.value().getRecordsList(), response.height());
  }

  /**
   * Returns whether an actor has a permission at a height.
   *
   * @param did empty for an anonymous caller
   */
  public boolean verify(
      String policyId, Acp.Entity object, String permission, String did, long height) {
    var request =
        Acp.VerifyRequest.newBuilder()
            .setPolicyId(policyId)
            .setAccess(
                Acp.VerifyRequest.Access.newBuilder()
                    .addOperations(
                        Acp.VerifyRequest.Operation.newBuilder()
                            .setObject(object)
                            .setPermission(permission))
                    .setActor(Acp.Actor.newBuilder().setId(did)))
            .build();
    return query("VerifyAccessRequest", request, Acp.VerifyResponse.parser(), height)
        .value()
        .getValid();
  }

  private <T> AtHeight<T> query(String method, MessageLite request, Parser<T> parser, long height) {
    return connection.query(profile.qualify("Query/" + method), request, parser, height);
  }
}
