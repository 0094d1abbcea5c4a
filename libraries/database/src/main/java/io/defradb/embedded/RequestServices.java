package io.defradb.embedded;

import io.defradb.acp.Principal;
import io.defradb.ddl.CollectionEditor;
import io.defradb.graphql.execution.GraphqlExecutor;

/**
 * Bundles the GraphQL executor, the schema editor and the caller's identity with which an embedded
 * database and its transactions run requests.
 */
record RequestServices(
    GraphqlExecutor executor, CollectionEditor editor, DatabaseIdentity identity) {
  /** Returns the principal on whose behalf requests run. Joining a fleet can change it. */
  Principal principal() {
    return identity.principal();
  }
}
