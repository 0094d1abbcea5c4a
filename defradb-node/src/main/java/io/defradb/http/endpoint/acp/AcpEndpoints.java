package io.defradb.http.endpoint.acp;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.http.Endpoint;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import java.util.List;

/**
 * Lists the HTTP endpoints below {@code /api/v0/acp}, which manage access control policies and
 * permissions on documents and on the node.
 */
public final class AcpEndpoints {
  static final String TAG = "acp";
  static final String EXISTED =
      "{\"type\":\"object\",\"properties\":{\"ExistedAlready\":{\"type\":\"boolean\"}}}";
  static final String FOUND =
      "{\"type\":\"object\",\"properties\":{\"RecordFound\":{\"type\":\"boolean\"},\"warning\":{\"type\":\"string\"}}}";

  private AcpEndpoints() {}

  /**
   * Lists the endpoints.
   *
   * @param isWarning whether a revocation names the access that remains, which the Go node does not
   */
  public static List<Endpoint> all(boolean isWarning) {
    return List.of(
        new AddPolicyEndpoint(),
        new DocumentRelationshipEndpoint(Method.POST, isWarning),
        new DocumentRelationshipEndpoint(Method.DELETE, isWarning),
        new UnknownRightsEndpoint(),
        new NodeRelationshipEndpoint(Method.POST, isWarning),
        new NodeRelationshipEndpoint(Method.DELETE, isWarning),
        new NodeAccessStatusEndpoint(),
        new NodeAccessSwitchEndpoint(
            operation(
                Permission.NAC_DISABLE,
                "/acp/node/disable",
                "disable nac",
                "Disable node access control temporarily"),
            NodeAccess::disable),
        new NodeAccessSwitchEndpoint(
            operation(
                Permission.NAC_RE_ENABLE,
                "/acp/node/re-enable",
                "re-enable nac",
                "Enable node access control again"),
            NodeAccess::reEnable));
  }

  private static Operation operation(
      Permission permission, String path, String id, String summary) {
    return Operation.guarded(permission, Method.POST, path, id, TAG, summary);
  }
}
