/**
 * The custom resources that users write, and the port through which reconcilers read them. It may
 * use no other package of its module.
 */
package io.ashlar.controller.platform.resource;
