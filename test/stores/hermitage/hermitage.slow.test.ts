import { once } from 'node:events'
import { chownSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, test } from 'vitest'
import { postgres, simulation } from '../../../runner/testing/index.ts'
import { execFileSync, spawn } from '../../support/child-process.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { playAll } from './play.ts'
import { LEVELS, SCHEDULES, type Outcome } from './schedules.ts'

const NOBODY = 65_534

/** A private server with default settings, which shares no code with Petrel's engine. */
async function playOnPlainServer(binaries: string): Promise<Record<string, Outcome>> {
  const folder = temporaryFolder()
  // PostgreSQL refuses to run as root.
  const isRoot = process.getuid?.() === 0
  if (isRoot) chownSync(folder, NOBODY, NOBODY)
  const options = { cwd: folder, env: {}, ...(isRoot && { uid: NOBODY, gid: NOBODY }) }
  execFileSync(join(binaries, 'initdb'), ['-D', 'data', '-U', 'postgres', '-A', 'trust', '--no-sync'], options)
  const server = spawn(join(binaries, 'postgres'), ['-D', 'data', '-k', folder, '-h', ''], options)
  const exited = once(server, 'exit')
  try {
    for await (const line of createInterface(server.stderr)) if (line.includes('ready to accept connections')) break
    server.stderr.resume()
    return await playAll(folder)
  } finally {
    server.kill('SIGINT')
    await exited
  }
}

test.skipIf(POSTGRES_BINS.length === 0)('isolation anomalies are the same as on a plain PostgreSQL', async () => {
  const allowed = SCHEDULES.flatMap(({ name, preventedFrom }) =>
    LEVELS.slice(0, LEVELS.indexOf(preventedFrom)).map((level) => `${name} at ${level}`),
  )
  for (const binaries of POSTGRES_BINS) {
    const plain = await playOnPlainServer(binaries)
    const observed = SCHEDULES.flatMap(({ name, isAnomaly }) =>
      LEVELS.map((level) => `${name} at ${level}`).filter((key) => isAnomaly(plain[key]!)),
    )
    expect(observed).toEqual(allowed)
    expect(plain['P4, lost update at READ COMMITTED']?.blocked).toEqual([3])

    const services = { db: postgres({ binaries }), sessions: { run: './program.ts', ready: 'exit' } } as const
    await simulation({ services, runs: 2 }, (sim) => {
      expect(JSON.parse(sim.service('sessions').readFile('outcomes.json'))).toEqual(plain)
    })
  }
})
