/**
 * Provides the base of the client types that the build generates from the OpenAPI files. It may use
 * no other package of its module.
 */
package io.ashlar.cli.client.binding;
