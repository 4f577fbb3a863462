/**
 * Renders tables, details and progress lines. It may use {@code cli.client.generated} and the
 * packages below that.
 */
package io.ashlar.cli.view;
