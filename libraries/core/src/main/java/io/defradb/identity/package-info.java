/**
 * Identities with their DIDs, bearer tokens, and the keyring that stores a node's secrets. Entry
 * points: {@link io.defradb.identity.Identity}, {@link io.defradb.identity.PublicIdentity}, {@link
 * io.defradb.identity.BearerTokens} and {@link io.defradb.identity.Keyring}. Only {@link
 * io.defradb.identity.FileKeyring} accesses files; callers pass the time.
 */
@NullMarked
package io.defradb.identity;

import org.jspecify.annotations.NullMarked;
