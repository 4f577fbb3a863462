/** Routing, authentication, auditing, JSON and errors, which all resources share. */
package io.ashlar.controller.api.http;
