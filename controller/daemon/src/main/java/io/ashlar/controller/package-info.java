/**
 * Reads the controller's configuration, wires its parts and puts them behind sockets. It may use
 * {@code controller.csi} and the packages below that.
 */
package io.ashlar.controller;
