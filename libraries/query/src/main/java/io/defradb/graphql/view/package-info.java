/**
 * Converts the GraphQL queries that define database views to the JSON stored in collection
 * descriptions, and back to requests. {@code StoredViewQueries} is the entry point, and {@code
 * ViewValidator} checks views against their queries. This package executes nothing.
 */
@NullMarked
package io.defradb.graphql.view;

import org.jspecify.annotations.NullMarked;
