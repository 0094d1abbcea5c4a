/**
 * Parses and validates GraphQL requests. {@link io.defradb.graphql.GraphqlParser} turns a text and
 * its variables into a {@link io.defradb.request.Request}, the response to an introspection query,
 * or error messages with the texts of the Go implementation of DefraDB. This package plans and
 * executes nothing and opens no transactions.
 */
@NullMarked
package io.defradb.graphql;

import org.jspecify.annotations.NullMarked;
