/** Attaches volumes to nodes, and detaches them. */
package io.ashlar.controller.attachment;
