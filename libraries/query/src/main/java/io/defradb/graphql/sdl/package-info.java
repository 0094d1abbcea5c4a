/**
 * Converts GraphQL type definitions (SDL) to draft definitions of collections. {@link
 * io.defradb.graphql.sdl.SdlReader} is the entry point. This package does not access the database;
 * {@code schema.rule} validates the drafts against existing collections.
 */
@NullMarked
package io.defradb.graphql.sdl;

import org.jspecify.annotations.NullMarked;
