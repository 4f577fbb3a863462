/**
 * Resolves controllers, and maps the messages of the control protocol to the model. It may use no
 * other package of its module.
 */
package io.ashlar.control;
