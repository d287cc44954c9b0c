import { sized } from './extended.ts'

/** `.ci/run` raises this for tests that yield the cores to others. */
const TIMEOUT_FACTOR = Number(process.env['PETREL_CI_TIMEOUT_FACTOR'] || 1)

/** Only ends a test that hangs. A full-size sweep can take minutes on a busy machine. */
export const TEST_TIMEOUT_MS: number = sized(180_000, 900_000) * TIMEOUT_FACTOR
