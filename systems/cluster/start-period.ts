import type { Millis } from '../../sim/machine/machine.ts'

/** How long a node may take to start, which allows for a long journal. Monitors and Compose's health checks share it. */
export const START_PERIOD_MS: Millis = 60_000
