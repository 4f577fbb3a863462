/**
 * What the volume, snapshot and attachment services share: validation, deadlines, paging, and
 * access to volume records. It may use {@code controller.recovery} and the packages below that.
 */
package io.ashlar.controller.cluster.request;
