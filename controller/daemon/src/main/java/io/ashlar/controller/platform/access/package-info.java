/** Rights by namespace. */
package io.ashlar.controller.platform.access;
