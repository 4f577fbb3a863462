/** The resources of the JSON API, in one package for each kind. */
package io.ashlar.controller.api.context;
