package io.defradb.embedded;

import io.defradb.acp.Principal;
import io.defradb.ddl.CollectionEditor;
import io.defradb.graphql.execution.GraphqlExecutor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Bundles the GraphQL executor, the schema editor and the caller's identity with which an embedded
 * database and its transactions run requests.
 *
 * @param resolvers the readers that resolve conflicts
 */
record RequestServices(
    GraphqlExecutor executor,
    CollectionEditor editor,
    DatabaseIdentity identity,
    Set<EmbeddedConflicts> resolvers) {
  RequestServices(GraphqlExecutor executor, CollectionEditor editor, DatabaseIdentity identity) {
    this(executor, editor, identity, ConcurrentHashMap.newKeySet());
  }

  /** Returns the principal on whose behalf requests run. Joining a fleet can change it. */
  Principal principal() {
    return identity.principal();
  }
}
