package io.defradb.http.endpoint.p2p;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.endpoint.RefusedEndpoint;
import io.defradb.replication.Replication;
import io.defradb.replication.gate.AdmittedPeers;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lists the HTTP endpoints below {@code /api/v0/p2p}, which configure and inspect peer-to-peer
 * replication.
 */
public final class P2pEndpoints {
  static final String NAMES = "{\"type\":\"array\",\"items\":{\"type\":\"string\"}}";

  private P2pEndpoints() {}

  /** Returns the endpoints of a node with a network. */
  public static List<Endpoint> all(Replication replication, Supplier<AdmittedPeers> admitted) {
    return routes(admitted).map(route -> (Endpoint) new P2pEndpoint(route, replication)).toList();
  }

  /**
   * Returns the endpoints of a node without a network: all fail with {@code p2p network is
   * disabled}.
   */
  public static List<Endpoint> disabled(Supplier<AdmittedPeers> admitted) {
    return routes(admitted).map(P2pEndpoints::refused).toList();
  }

  private static Endpoint refused(P2pRoute route) {
    return new RefusedEndpoint(
        route.operation(), new DefraException(ErrorCode.UNSUPPORTED, "p2p network is disabled"));
  }

  private static Stream<P2pRoute> routes(Supplier<AdmittedPeers> admitted) {
    return Stream.of(
            PeerRoutes.all(),
            AccountRoutes.all(),
            AdmissionRoutes.all(admitted),
            ReplicatorRoutes.all(),
            SubscriptionRoutes.of(
                "/p2p/collections", "collections", Replication::collections, true),
            SubscriptionRoutes.of("/p2p/documents", "documents", Replication::documents, false),
            SyncRoute.all(),
            FetchRoute.all(),
            DigestRoutes.all())
        .flatMap(List::stream);
  }

  static Operation api(Method method, String path, String id, String summary) {
    Permission permission = method == Method.GET ? Permission.PEER_READ : Permission.PEER_CHANGE;
    return Operation.guarded(permission, method, path, id, "p2p", summary);
  }
}
