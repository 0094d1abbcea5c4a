package io.defradb.schema;

import io.defradb.api.PublicApi;
import io.defradb.crdt.CrdtType;

/**
 * The name, data type and CRDT type of one field in a collection's schema, which are hashed into
 * the schema's version ID.
 */
@PublicApi
public record SchemaField(String name, SchemaFieldKind kind, CrdtType crdt) {}
