/** Which targets hold a backup, and what is yet to be recorded in them. */
package io.ashlar.controller.cluster.location;
