/**
 * What the types in {@code client.generated} are built on. The build generates those from the
 * OpenAPI files of the controller.
 */
package io.ashlar.cli.client.binding;
