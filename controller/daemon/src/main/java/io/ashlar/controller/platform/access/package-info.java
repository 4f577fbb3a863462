/**
 * Authenticates callers, issues certificates, and defines roles and rights by namespace. It may use
 * no other package of its module.
 */
package io.ashlar.controller.platform.access;
