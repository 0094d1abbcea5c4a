/**
 * A small framework that parses command lines and dispatches them to commands, whose names, flags
 * and arguments are declared as data. Only the commands on the path to the requested one are
 * created. Entry points: {@link io.defradb.cli.command.Command}, {@link
 * io.defradb.cli.command.Group}, {@link io.defradb.cli.command.Dispatcher}.
 */
@NullMarked
package io.defradb.cli.command;

import org.jspecify.annotations.NullMarked;
