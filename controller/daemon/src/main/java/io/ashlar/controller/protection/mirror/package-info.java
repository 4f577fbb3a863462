/**
 * Mirrors: the standbys of an application, which advance and change their role together. It may use
 * {@code controller.protection.restore} and the packages below that.
 */
package io.ashlar.controller.protection.mirror;
