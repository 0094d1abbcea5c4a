package io.defradb.sourcehub.chain;

import io.defradb.acp.policy.Policy;
import io.defradb.acp.policy.PolicyDraft;
import io.defradb.acp.policy.PolicyFault;
import io.defradb.sourcehub.wire.Acp;
import io.defradb.v019.policy.PolicyText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The policies and relationships of the test chain in one block. Failures are exceptions. */
final class AcpState {
  private static final String OWNER = "owner";
  private static final Acp.Subject ALL =
      Acp.Subject.newBuilder().setAllActors(Acp.Empty.getDefaultInstance()).build();

  private record Stored(Policy rules, PolicyDraft draft) {}

  private record Key(String policyId, Acp.Entity object) {}

  private final Map<String, Stored> policies = new HashMap<>();
  private final Map<Key, Set<Acp.Relationship>> objects = new HashMap<>();

  AcpState copy() {
    var copy = new AcpState();
    copy.policies.putAll(policies);
    copy.objects.putAll(objects);
    return copy;
  }

  Acp.PolicyResponse createPolicy(Acp.MsgCreatePolicy message) {
    if (message.getFormat() == Acp.MsgCreatePolicy.Format.UNKNOWN) {
      throw PolicyFault.BAD_INPUT.of("unknown marshaling type");
    }
    Policy rules = Policy.read(message.getPolicy(), new PolicyText(), () -> policies.size() + 1);
    policies.put(rules.id(), new Stored(rules, new PolicyText().parse(message.getPolicy())));
    return policy(rules.id());
  }

  Acp.PolicyResponse policy(String id) {
    var policy = Acp.Policy.newBuilder().setId(id);
    stored(id)
        .draft
        .resources()
        .forEach((name, resource) -> {
          var described = Acp.Policy.Resource.newBuilder().setName(name);
          resource
              .permissions()
              .forEach((permission, expression) ->
                  described.addPermissions(
                      Acp.Policy.Permission.newBuilder()
                          .setName(permission)
                          .setExpression(expression)));
          policy.addResources(described);
        });
    return Acp.PolicyResponse.newBuilder()
        .setRecord(Acp.PolicyRecord.newBuilder().setPolicy(policy))
        .build();
  }

  Acp.CommandResponse execute(String policyId, String actor, Acp.Command command) {
    var result = Acp.CommandResponse.Result.newBuilder();
    switch (command.getKindCase()) {
      case REGISTER_OBJECT -> {
        register(policyId, actor, command.getRegisterObject().getObject());
        result.setRegisterObject(Acp.Empty.getDefaultInstance());
      }
      case SET_RELATIONSHIP ->
          result.setSetRelationship(
              relate(true, policyId, actor, command.getSetRelationship().getRelationship()));
      case DELETE_RELATIONSHIP ->
          result.setDeleteRelationship(
              relate(false, policyId, actor, command.getDeleteRelationship().getRelationship()));
      default -> throw PolicyFault.BAD_INPUT.of("unknown command");
    }
    return Acp.CommandResponse.newBuilder().setResult(result).build();
  }

  private void register(String policyId, String actor, Acp.Entity object) {
    if (!stored(policyId).rules.hasResource(object.getResource())) {
      throw PolicyFault.NOT_FOUND.of("resource not found");
    }
    if (objects.putIfAbsent(
            new Key(policyId, object), Set.of(relationship(object, OWNER, actor(actor))))
        != null) {
      throw PolicyFault.OPERATION_FORBIDDEN.of("register object failed: object already registered");
    }
  }

  private Acp.CommandResponse.Change relate(
      boolean isGranted, String policyId, String actor, Acp.Relationship wanted) {
    Policy rules = stored(policyId).rules;
    String resource = wanted.getObject().getResource();
    var key = new Key(policyId, wanted.getObject());
    if (wanted.getRelation().equals(OWNER)) {
      throw PolicyFault.OPERATION_FORBIDDEN.of("an owner relationship cannot be changed");
    }
    if (isGranted
        && wanted.getSubject().hasActor()
        && !wanted.getSubject().getActor().getId().startsWith("did:")) {
      throw PolicyFault.BAD_INPUT.of("actor must be a valid did");
    }
    if (!objects.containsKey(key) || !rules.hasRelation(resource, wanted.getRelation())) {
      throw PolicyFault.NOT_FOUND.of("object or relation not found");
    }
    if (rules.relations(resource).stream()
        .noneMatch(
            it -> rules.manages(resource, it, wanted.getRelation()) && has(key, it, actor))) {
      throw PolicyFault.UNAUTHORIZED.of("actor is not a manager of relation");
    }
    if (isGranted && !rules.isForActors(resource, wanted.getRelation())) {
      throw PolicyFault.BAD_INPUT.of("subject not allowed");
    }
    Set<Acp.Relationship> changed = new HashSet<>(objects.get(key));
    boolean hasExisted = isGranted ? !changed.add(wanted) : changed.remove(wanted);
    objects.put(key, changed);
    return Acp.CommandResponse.Change.newBuilder().setExisted(hasExisted).build();
  }

  Acp.OwnerResponse owner(Acp.OwnerRequest request) {
    stored(request.getPolicyId());
    var response = Acp.OwnerResponse.newBuilder();
    objects.getOrDefault(new Key(request.getPolicyId(), request.getObject()), Set.of()).stream()
        .filter(it -> it.getRelation().equals(OWNER))
        .forEach(it ->
            response
                .setIsRegistered(true)
                .setRecord(
                    Acp.RelationshipRecord.newBuilder()
                        .setRelationship(it)
                        .setMetadata(
                            Acp.RelationshipRecord.Metadata.newBuilder()
                                .setOwnerDid(it.getSubject().getActor().getId()))));
    return response.build();
  }

  Acp.FilterResponse filter(Acp.FilterRequest request) {
    stored(request.getPolicyId());
    String resource = request.getSelector().getObjects().getResource();
    var response = Acp.FilterResponse.newBuilder();
    objects.forEach((key, relationships) -> {
      if (key.policyId.equals(request.getPolicyId()) && key.object.getResource().equals(resource)) {
        relationships.forEach(it ->
            response.addRecords(
                Acp.RelationshipRecord.newBuilder().setPolicyId(key.policyId).setRelationship(it)));
      }
    });
    return response.build();
  }

  Acp.VerifyResponse verify(Acp.VerifyRequest request) {
    Policy rules = stored(request.getPolicyId()).rules;
    String actor = request.getAccess().getActor().getId();
    boolean isValid =
        request.getAccess().getOperationsList().stream()
            .allMatch(it ->
                rules.isGranted(
                    it.getObject().getResource(),
                    it.getPermission(),
                    relation ->
                        has(new Key(request.getPolicyId(), it.getObject()), relation, actor)));
    return Acp.VerifyResponse.newBuilder().setValid(isValid).build();
  }

  List<String> objectIds() {
    return objects.keySet().stream().map(key -> key.object.getId()).toList();
  }

  /** Returns the same policies without any object. */
  AcpState withoutObjects() {
    AcpState copy = copy();
    copy.objects.clear();
    return copy;
  }

  private boolean has(Key key, String relation, String did) {
    Set<Acp.Relationship> known = objects.getOrDefault(key, Set.of());
    return known.contains(relationship(key.object, relation, actor(did)))
        || known.contains(relationship(key.object, relation, ALL));
  }

  private Stored stored(String id) {
    Stored stored = policies.get(id);
    if (stored == null) {
      throw PolicyFault.NOT_FOUND.of("policy not found", "policy", id);
    }
    return stored;
  }

  private static Acp.Subject actor(String did) {
    return Acp.Subject.newBuilder().setActor(Acp.Actor.newBuilder().setId(did)).build();
  }

  private static Acp.Relationship relationship(
      Acp.Entity object, String relation, Acp.Subject subject) {
    return Acp.Relationship.newBuilder()
        .setObject(object)
        .setRelation(relation)
        .setSubject(subject)
        .build();
  }
}
