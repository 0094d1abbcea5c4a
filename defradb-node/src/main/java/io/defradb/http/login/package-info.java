/**
 * The logins of the HTTP API: API keys, roles, OIDC, client certificates and the limit of failed
 * attempts. {@link io.defradb.http.login.Logins} is the entry point.
 */
@NullMarked
package io.defradb.http.login;

import org.jspecify.annotations.NullMarked;
