/**
 * Encryption at rest: a store that encrypts the values of an underlying store. The entry point is
 * {@link io.defradb.storage.sealed.SealedStore}; {@code docs/formats/encryption-at-rest.md}
 * describes the format.
 */
@NullMarked
package io.defradb.storage.sealed;

import org.jspecify.annotations.NullMarked;
