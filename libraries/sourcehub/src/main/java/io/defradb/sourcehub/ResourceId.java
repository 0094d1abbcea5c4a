package io.defradb.sourcehub;

import io.defradb.schema.CollectionVersion;
import io.defradb.sourcehub.wire.Acp;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Names a resource of a policy. Collections with the same resource share their objects. */
record ResourceId(String policyId, String name) {
  static ResourceId of(CollectionVersion.Policy link) {
    return new ResourceId(link.id(), link.resourceName());
  }

  Acp.Entity object(String objectId) {
    return Acp.Entity.newBuilder().setResource(name).setId(objectId).build();
  }

  /**
   * Returns the expressions of the resource's permissions by name; {@code null} if it is missing.
   */
  @Nullable Map<String, String> permissionsIn(Acp.Policy policy) {
    for (Acp.Policy.Resource resource : policy.getResourcesList()) {
      if (resource.getName().equals(name)) {
        Map<String, String> expressions = new HashMap<>();
        resource
            .getPermissionsList()
            .forEach(it -> expressions.put(it.getName(), it.getExpression()));
        return expressions;
      }
    }
    return null;
  }
}
