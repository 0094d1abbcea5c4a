/**
 * The HTTP endpoints for API keys, roles and the list of administrators. {@link
 * io.defradb.http.endpoint.login.LoginEndpoints} lists them.
 */
@NullMarked
package io.defradb.http.endpoint.login;

import org.jspecify.annotations.NullMarked;
