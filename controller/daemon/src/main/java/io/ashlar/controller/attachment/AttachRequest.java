package io.ashlar.controller.attachment;

import io.ashlar.controller.state.VolumeUse;

/** Attach a volume to a node. Repeating it with another use or {@code readOnly} is a conflict. */
public record AttachRequest(String volumeId, String nodeId, VolumeUse use, boolean readOnly) {}
