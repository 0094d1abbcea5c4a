/**
 * The CLI command {@code defradb migrate}, which copies the collections and documents of one
 * running node to another and verifies the copy.
 */
@NullMarked
package io.defradb.cli.migrate;

import org.jspecify.annotations.NullMarked;
