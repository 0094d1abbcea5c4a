/**
 * Stores a node's keys in the keyring of the operating system: Secret Service, the macOS Keychain
 * or the Windows Credential Manager. The entry point is {@link io.defradb.keyring.SystemKeyring}.
 */
@NullMarked
package io.defradb.keyring;

import org.jspecify.annotations.NullMarked;
