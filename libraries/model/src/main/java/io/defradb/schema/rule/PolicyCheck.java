package io.defradb.schema.rule;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;

/**
 * A callback through which schema validation checks that the access control policy named by a
 * collection exists and can protect its documents. This keeps the schema packages independent of
 * access control.
 */
@FunctionalInterface
public interface PolicyCheck {
  /** Rejects every policy, for nodes without document access control. */
  PolicyCheck NONE =
      (policyId, resourceName) -> {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA, "can not specify policy on collection, without acp");
      };

  /**
   * Returns if the policy exists and its resource has the permissions that documents need. Either
   * argument can be empty.
   *
   * @throws DefraException when the policy cannot be used
   */
  void check(String policyId, String resourceName);

  /**
   * Returns if a resource that has passed {@link #check} defines a permission. A check that does
   * not know the permissions accepts every name; an undefined permission is never granted.
   *
   * @throws DefraException INVALID_SCHEMA
   */
  default void checkPermission(String policyId, String resourceName, String permission) {}

  /** Checks the permissions that the fields of a collection name. */
  default void checkFields(CollectionVersion.Policy link) {
    link.fields().values().stream()
        .flatMap(field -> field.permissions().stream())
        .distinct()
        .forEach(permission -> checkPermission(link.id(), link.resourceName(), permission));
  }
}
