package io.ashlar.controller.state;

import io.ashlar.model.NodeId;
import io.ashlar.model.StoredAs;

/**
 * To whom and for which use a volume is published; a repeated publish has to agree with it.
 *
 * @param readOnly nobody there may write to it
 */
public record Publication(
    @StoredAs(value = "node", identity = true) NodeId node,
    @StoredAs("use") VolumeUse use,
    @StoredAs("readOnly") boolean readOnly) {}
