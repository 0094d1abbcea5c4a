/**
 * The CLI command {@code defradb start}, which converts settings to a node's configuration and runs
 * the node until a signal, and the commands for a stopped node.
 */
@NullMarked
package io.defradb.cli.start;

import org.jspecify.annotations.NullMarked;
