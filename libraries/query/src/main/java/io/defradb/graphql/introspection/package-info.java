/**
 * Executes GraphQL introspection queries: {@code __schema} and {@code __type}. {@link
 * io.defradb.graphql.introspection.Introspection} is the entry point. It uses only the types,
 * neither the catalog nor documents.
 */
@NullMarked
package io.defradb.graphql.introspection;

import org.jspecify.annotations.NullMarked;
