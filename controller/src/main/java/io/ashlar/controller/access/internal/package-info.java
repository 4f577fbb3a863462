/** Rights by namespace. */
package io.ashlar.controller.access.internal;
