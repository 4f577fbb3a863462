/** Key handling that other packages of the controller share. Unsupported API. */
package io.ashlar.controller.metadata.keys;
