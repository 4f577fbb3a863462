/** Pure rules about records that other packages of the controller share. Unsupported API. */
package io.ashlar.controller.state.internal;
