/** The example of the module's page, as a project of its own would have it. */
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
