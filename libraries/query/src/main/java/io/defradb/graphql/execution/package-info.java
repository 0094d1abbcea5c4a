/**
 * Runs GraphQL requests and writes their responses. {@link
 * io.defradb.graphql.execution.GraphqlExecutor} is the entry point.
 */
@NullMarked
package io.defradb.graphql.execution;

import org.jspecify.annotations.NullMarked;
