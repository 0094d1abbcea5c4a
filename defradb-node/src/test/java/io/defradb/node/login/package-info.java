/** Tests logins, roles and the audit log. */
@NullMarked
package io.defradb.node.login;

import org.jspecify.annotations.NullMarked;
