/**
 * The CLI commands {@code defradb keyring} and {@code defradb identity}, which manage keys without
 * a running node.
 */
@NullMarked
package io.defradb.cli.keyring;

import org.jspecify.annotations.NullMarked;
