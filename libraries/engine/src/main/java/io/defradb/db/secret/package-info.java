/**
 * Encrypts the values of fields that need a permission to be read, and stores their keys. The entry
 * point is {@link io.defradb.db.secret.FieldKeys}.
 */
@NullMarked
package io.defradb.db.secret;

import org.jspecify.annotations.NullMarked;
