/** Branches: copies of the claims of a namespace, which expire. */
package io.ashlar.controller.protection.branch;
