/** The cluster feature level, which keeps new formats unused until every daemon supports them. */
package io.ashlar.controller.metadata.upgrade;
