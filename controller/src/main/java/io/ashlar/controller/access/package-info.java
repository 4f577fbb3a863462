/** Authentication and roles for the JSON API. */
package io.ashlar.controller.access;
