/** The maximum number of queued events that a node handles before timers and other nodes' messages get their turn. */
export const BURST_EVENTS = 256
