/** Cordons, drains and deletes nodes. */
package io.ashlar.controller.node;
