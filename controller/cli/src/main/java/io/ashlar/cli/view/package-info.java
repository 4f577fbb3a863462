/** Tables, details and progress lines. Views send no requests. */
package io.ashlar.cli.view;
