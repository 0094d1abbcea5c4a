/**
 * The CLI command {@code defradb start}, which converts settings to a node's configuration and runs
 * the node until a signal, and the commands for a stopped node. Only this package of the command
 * line depends on the node.
 */
@NullMarked
package io.defradb.cli.start;

import org.jspecify.annotations.NullMarked;
