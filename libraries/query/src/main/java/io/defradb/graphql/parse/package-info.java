/**
 * Converts a validated GraphQL operation and its variables to the query engine's {@link
 * io.defradb.request.Request}. Every value is coerced here, by the type of its position, so later
 * stages need no coercion. This package uses types and requests, but no documents.
 */
@NullMarked
package io.defradb.graphql.parse;

import org.jspecify.annotations.NullMarked;
