/** What the leader has decided about cordoned nodes. */
package io.ashlar.controller.platform;
