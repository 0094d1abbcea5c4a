package io.defradb.acp;

import io.defradb.acp.policy.Policy;
import io.defradb.acp.policy.PolicyDraft;
import io.defradb.acp.policy.Resource;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The built-in access control policy that defines which roles (owner, admin, connector) may perform
 * which administrative operations on a node. The owner and administrators have all permissions;
 * connectors may read the change feed as registered consumers and ingest records.
 */
final class NodePolicy {
  static final String RESOURCE = "node";
  static final String OBJECT = "NodeObject";

  private static final String ACTOR = "actor";
  private static final int NUMBER = 1;

  private NodePolicy() {}

  static StoredPolicy make() {
    SortedMap<String, String> permissions = new TreeMap<>();
    for (NodeAccess.Permission permission : NodeAccess.Permission.values()) {
      permissions.put(permission.word(), expression(permission));
    }
    SortedMap<String, Resource.Relation> relations = new TreeMap<>();
    relations.put("owner", relation());
    relations.put("admin", relation("admin", "connector"));
    relations.put("connector", relation());
    SortedMap<String, Resource> resources = new TreeMap<>();
    resources.put(RESOURCE, new Resource(permissions, relations));
    var draft = new PolicyDraft("Node ACP Policy", ACTOR, resources);
    return new StoredPolicy(Policy.of(draft, () -> NUMBER), NUMBER, "");
  }

  private static Resource.Relation relation(String... manages) {
    return new Resource.Relation(List.of(manages), List.of(ACTOR));
  }

  private static String expression(NodeAccess.Permission permission) {
    return switch (permission) {
      case FEED_CONSUME, FEED_INGEST -> "owner + admin + connector";
      default -> "owner + admin";
    };
  }
}
