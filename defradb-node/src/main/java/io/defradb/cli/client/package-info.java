/**
 * The CLI commands below {@code defradb client} and {@code defradb fleet}, which query and manage a
 * running node. There is one class per resource, and a command sends one or two HTTP requests. They
 * depend only on the node's HTTP API.
 */
@NullMarked
package io.defradb.cli.client;

import org.jspecify.annotations.NullMarked;
