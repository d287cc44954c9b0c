import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { createClusterKey } from '../../runtime/index.ts'
import { sized } from '../support/extended.ts'
import { reservePorts } from '../support/ports.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import type { Addresses } from './generated/machine.ts'
import { programs } from './generated/programs.ts'
import { findDifference } from './generated/simulation.ts'
import { runOnSockets } from './generated/sockets.ts'

/** A program mostly waits, so several run at a time. Each of these lanes has its own seed and ports. */
const LANES = [0, 1, 2, 3]
const PROGRAMS = sized(120, 2_000)
/** A program takes about 0.2 s on a busy machine. */
const timeout = sized(600_000, 1_800_000)

test('whatever a generated program does on sockets is possible in simulation', { timeout }, async () => {
  const keyFile = join(temporaryFolder(), 'cluster.key')
  await createClusterKey(keyFile)
  const runLane = async (lane: number) => {
    const [a, b, c, nobody] = (await reservePorts(4)).map((port) => ({ host: '127.0.0.1', port }))
    const addresses = { a, b, c, nobody } as Addresses
    const property = fc.property(programs, async (program) => {
      const real = await runOnSockets(program, addresses, keyFile)
      const difference = findDifference(program, addresses, real)
      if (difference !== undefined) throw new Error(JSON.stringify(difference, null, 1))
    })
    const seed = fc.readConfigureGlobal().seed! * LANES.length + lane
    // The first step that differs is reported, and shrinking a program on sockets would take minutes.
    const options = { seed, numRuns: PROGRAMS / LANES.length, endOnFailure: true, includeErrorInReport: true }
    await fc.assert(property, options)
  }
  const results = await Promise.allSettled(LANES.map(runLane))
  expect(results.flatMap((result) => (result.status === 'rejected' ? [result.reason.message] : []))).toEqual([])
})
