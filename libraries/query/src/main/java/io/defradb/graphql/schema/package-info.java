/**
 * Generates GraphQL types from collections. {@link io.defradb.graphql.schema.TypeSystem} is the
 * entry point; it is created from the active collection versions and can be cached until the
 * catalog changes. This package does not depend on documents or plans.
 */
@NullMarked
package io.defradb.graphql.schema;

import org.jspecify.annotations.NullMarked;
