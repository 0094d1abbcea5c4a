/**
 * Validates GraphQL requests against the schema and reports errors with the same texts as the Go
 * implementation of DefraDB. {@link io.defradb.graphql.validation.Validator} is the entry point.
 */
@NullMarked
package io.defradb.graphql.validation;

import org.jspecify.annotations.NullMarked;
