/**
 * Converts schemas and collection descriptions to and from the JSON of the DefraDB v0.19 API, and
 * applies JSON Patches (RFC 6902) to them. Entry points: {@link
 * io.defradb.v019.schema.CollectionJson}, {@link io.defradb.v019.schema.SchemaJson}, {@link
 * io.defradb.v019.schema.SchemaPatch} and {@link io.defradb.v019.schema.CollectionPatch}.
 */
@NullMarked
package io.defradb.v019.schema;

import org.jspecify.annotations.NullMarked;
