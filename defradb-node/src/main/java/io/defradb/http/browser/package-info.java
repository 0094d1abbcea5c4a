/**
 * Decides what web pages may request, by host name and origin. The entry point is {@link
 * io.defradb.http.browser.BrowserRequestPolicy}.
 */
@NullMarked
package io.defradb.http.browser;

import org.jspecify.annotations.NullMarked;
