/**
 * Collection and redaction of support bundles. It may use {@code cli.client} and the packages below
 * that.
 */
package io.ashlar.cli.bundle;
