/**
 * Validates new and changed collection schemas and descriptions. Each rule is a method. {@link
 * io.defradb.schema.rule.SchemaValidator} has the lists of rules for new collections, patched
 * schemas and patched collections, in the order in which errors are reported. This package does not
 * depend on JSON, SDL or principals and does no I/O.
 */
@NullMarked
package io.defradb.schema.rule;

import org.jspecify.annotations.NullMarked;
