/** Collection and redaction of support bundles. */
package io.ashlar.cli.bundle;
