/**
 * Serves health and metrics over HTTP, with overload protection. It may use no other package of its
 * module.
 */
package io.ashlar.http;
