/**
 * Brings data back from a backup or the trash: into a new volume, a new claim or a claim in use.
 */
package io.ashlar.controller.protection.restore;
