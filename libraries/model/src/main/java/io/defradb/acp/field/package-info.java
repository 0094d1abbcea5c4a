/**
 * Decides who may read and update the fields that have a policy. The entry point is {@link
 * io.defradb.acp.field.FieldAccess}.
 */
@NullMarked
package io.defradb.acp.field;

import org.jspecify.annotations.NullMarked;
