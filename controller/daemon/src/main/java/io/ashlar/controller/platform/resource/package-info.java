/** The custom resources that users write, and the port through which reconcilers read them. */
package io.ashlar.controller.platform.resource;
