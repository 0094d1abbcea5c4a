package io.defradb.acp;

import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Checks the arguments of requests to document access control, and words its errors. Both are the
 * Go node's, which names the type {@code Local} whichever engine it uses.
 */
public final class AccessRequests {
  /** The permissions that a resource of documents needs. Each of them includes reading. */
  public static final List<String> REQUIRED = List.of("read", "update", "delete");

  private AccessRequests() {}

  /** Throws INVALID_ARGUMENT if the creator or the text of a new policy is missing. */
  public static void requirePolicy(Principal creator, String text) {
    requireCreator(creator);
    if (text.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "policy data can not be empty");
    }
  }

  static void requireCreator(Principal creator) {
    if (creator.isAnonymous()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "policy creator can not be empty");
    }
  }

  /** Throws INVALID_SCHEMA if an argument of {@code @policy} is missing. */
  public static void requireLink(String policyId, String resourceName) {
    if (policyId.isEmpty() && resourceName.isEmpty()) {
      throw invalid("missing policy arguments, must have both id and resource");
    }
    if (policyId.isEmpty()) {
      throw invalid("policyID must not be empty");
    }
    if (resourceName.isEmpty()) {
      throw invalid("resource name must not be empty");
    }
  }

  /** Returns the error for a collection that names an unknown policy. */
  public static DefraException unknownPolicy(String policyId) {
    return invalid("policyID specified does not exist with acp").with("PolicyID", policyId);
  }

  /** Returns the error for a policy that was not added. */
  public static DefraException policyFailed(Principal creator, DefraException cause) {
    return failed("failed to add policy with acp", Map.of("CreatorID", creator.did()), cause);
  }

  /** Returns the error for a document that was not registered. */
  public static DefraException registrationFailed(
      CollectionVersion.Policy link, Principal creator, DocId docId, DefraException cause) {
    Map<String, Object> context = new LinkedHashMap<>();
    context.put("PolicyID", link.id());
    context.put("CreatorID", creator.did());
    context.put("ResourceName", link.resourceName());
    context.put("DocID", docId.text());
    return failed("failed to register document with acp", context, cause);
  }

  /**
   * Checks the arguments of a change of a relationship, and makes the change.
   *
   * @param verb {@code add} or {@code delete}
   * @param change gets the collection's policy, and returns whether the relationship existed
   */
  public static boolean change(
      String verb,
      Principal requester,
      CollectionVersion collection,
      Relationship wanted,
      Predicate<CollectionVersion.Policy> change) {
    CollectionVersion.Policy link = collection.policy();
    if (link == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "operation requires ACP, but collection has no policy");
    }
    Map<String, Object> context = new LinkedHashMap<>();
    context.put("PolicyID", link.id());
    context.put("ResourceName", link.resourceName());
    context.put("DocID", wanted.docId());
    context.put("Relation", wanted.relation());
    context.put("RequestActor", requester.did());
    context.put("TargetActor", wanted.actor());
    if (wanted.docId().isEmpty()
        || wanted.relation().isEmpty()
        || wanted.actor().isEmpty()
        || requester.isAnonymous()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "missing a required argument needed to " + verb + " doc actor relationship",
          context,
          null);
    }
    try {
      return change.test(link);
    } catch (DefraException fault) {
      throw failed("failed to " + verb + " document actor relationship with acp", context, fault);
    }
  }

  private static DefraException failed(
      String text, Map<String, Object> context, DefraException cause) {
    Map<String, Object> typed = new LinkedHashMap<>();
    typed.put("Type", "Local");
    typed.putAll(context);
    return new DefraException(cause.code(), text, typed, cause);
  }

  private static DefraException invalid(String text) {
    return new DefraException(ErrorCode.INVALID_SCHEMA, text);
  }
}
