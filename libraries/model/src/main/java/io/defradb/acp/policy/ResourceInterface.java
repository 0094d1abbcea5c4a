package io.defradb.acp.policy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a resource of an access control policy can protect a collection.
 *
 * @param permissions the resource's expressions by name; {@code null} = the resource does not exist
 */
public record ResourceInterface(
    String policyId, String resource, @Nullable Map<String, String> permissions) {
  /**
   * Returns the expression of a permission.
   *
   * @throws DefraException INVALID_SCHEMA if the resource or the permission does not exist
   */
  public String require(String permission) {
    if (permissions == null) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "resource does not exist on the specified policy",
          "PolicyID",
          policyId,
          "ResourceName",
          resource);
    }
    String expression = permissions.get(permission);
    if (expression == null) {
      throw missing(permission);
    }
    return expression;
  }

  private DefraException missing(String permission) {
    Map<String, Object> context = new LinkedHashMap<>();
    context.put("PolicyID", policyId);
    context.put("ResourceName", resource);
    context.put("Permission", permission);
    return new DefraException(
        ErrorCode.INVALID_SCHEMA,
        "resource is missing required permission on policy",
        context,
        null);
  }

  /** Throws INVALID_SCHEMA unless a permission is granted to the owner, alone or with others. */
  public void requireOwner(String permission) {
    String expression = require(permission).replace(" ", "");
    if (!expression.startsWith(Resource.OWNER)) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "expr of required permission must start with required relation",
          "Permission",
          permission,
          "Relation",
          Resource.OWNER);
    }
    String rest = expression.substring(Resource.OWNER.length());
    if (!rest.isEmpty() && rest.charAt(0) != '+') {
      Map<String, Object> context = new LinkedHashMap<>();
      context.put("Permission", permission);
      context.put("Relation", Resource.OWNER);
      context.put("Character", rest.charAt(0));
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "expr of required permission has invalid character after relation",
          context,
          null);
    }
  }
}
