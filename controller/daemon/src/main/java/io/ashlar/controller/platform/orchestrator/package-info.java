/** Types about backups that other packages of the controller share. Not a supported API. */
package io.ashlar.controller.platform.orchestrator;
