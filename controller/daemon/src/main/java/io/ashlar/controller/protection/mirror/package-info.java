/** Mirrors: the standbys of an application, which advance and change their role together. */
package io.ashlar.controller.protection.mirror;
