import { loopbackStage } from './loopback.ts'
import { simulatedStage } from './simulated.ts'

/** Every conformance test runs in both environments, which must give the same guarantees. */
export const WORLDS = [
  ['the simulated world', simulatedStage],
  ['real sockets and disks', loopbackStage],
] as const
