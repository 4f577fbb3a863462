/**
 * What the volume, snapshot and attachment services share: validation, deadlines, paging, and
 * access to volume records.
 */
package io.ashlar.controller.cluster.request;
