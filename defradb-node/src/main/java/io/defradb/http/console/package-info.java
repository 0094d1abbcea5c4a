/**
 * Serves the node's web console to browsers: a page, its scripts, and libraries from WebJars, all
 * from the class path. It uses only the public HTTP API. Entry point: {@link
 * io.defradb.http.console.ConsoleEndpoints}.
 */
@NullMarked
package io.defradb.http.console;

import org.jspecify.annotations.NullMarked;
