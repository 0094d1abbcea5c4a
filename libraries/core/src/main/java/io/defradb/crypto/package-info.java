/**
 * Cryptography: signing and verifying keys ({@link io.defradb.crypto.PrivateKey}, {@link
 * io.defradb.crypto.PublicKey}), AES-GCM, ChaCha20-Poly1305, X25519, HKDF and HMAC. This package
 * does not depend on documents or tokens. The only file it writes is the native library of
 * secp256k1, which it unpacks.
 */
@NullMarked
package io.defradb.crypto;

import org.jspecify.annotations.NullMarked;
