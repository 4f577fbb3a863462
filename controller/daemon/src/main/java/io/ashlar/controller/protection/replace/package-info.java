/**
 * Replaces the volume of a claim with a restored one. It may use {@code
 * controller.protection.rewind} and the packages below that.
 */
package io.ashlar.controller.protection.replace;
