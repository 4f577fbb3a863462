/**
 * The cluster feature level, which keeps new formats unused until every daemon supports them. It
 * may use {@code controller.metadata} and the packages below that.
 */
package io.ashlar.controller.metadata.upgrade;
