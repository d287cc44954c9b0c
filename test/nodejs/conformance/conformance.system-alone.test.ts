import { readdirSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { constants, tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { isDeepStrictEqual } from 'node:util'
import { expect, test } from 'vitest'
import { nodeProgram, outsidePromises } from '../../../index.ts'
import { World } from '../../../sim/world.ts'
import { spawn } from '../../support/child-process.ts'

/**
 * Each program here must print the same output and exit the same way in real Node and in simulation. That is the
 * evidence that a failure found by Petrel is the program's own.
 */
const programs = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' }).filter(
  (path) => path.endsWith('.mjs') && !path.startsWith('support'),
)

/** Lines that may appear in only one environment, with the reason. */
const MAY_DIFFER: readonly (readonly [RegExp, string])[] = [
  [
    /^\(node:\d+\) /,
    'A warning stands in the trace among what a program prints; a real process has another output for it.',
  ],
]

/** On a busy host, the timers of a real process can fire late and in a different order. */
const TRIES = 3
const LIMIT_MS = 20_000

test.each(programs)(
  '%s behaves the same in Node and in simulation',
  { timeout: 2 * TRIES * LIMIT_MS },
  async (path) => {
    const program = join(import.meta.dirname, path)
    const simulated = await simulate(program)
    let real = await runForReal(program)
    for (let tries = 1; tries < TRIES && !isDeepStrictEqual(real, simulated); tries++) real = await runForReal(program)
    expect(simulated).toEqual(real)
  },
)

interface Outcome {
  readonly lines: readonly string[]
  /** An uncaught error counts as 1, although Node exits with 1 or 7. */
  readonly exitCode: number | string
}

async function runForReal(program: string): Promise<Outcome> {
  const folder = await mkdtemp(join(tmpdir(), 'petrel-conformance-'))
  try {
    const child = spawn(process.execPath, [program], {
      cwd: folder,
      env: {},
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: LIMIT_MS,
      killSignal: 'SIGKILL',
    })
    const ended = new Promise<number>((resolve, reject) => {
      child.once('error', reject)
      child.once('close', (code, signal) => resolve(code ?? 128 + constants.signals[signal!]))
    })
    const lines = (await text(child.stdout)).split('\n')
    const exitCode = await ended
    return { lines: comparable(lines), exitCode: exitCode === 7 ? 1 : exitCode }
  } finally {
    await rm(folder, { recursive: true })
  }
}

async function simulate(program: string): Promise<Outcome> {
  return await outsidePromises(() => {
    const machine = () => nodeProgram(program)
    const world = new World({ seed: 1, protocol: {}, trace: true, nodes: [{ id: 'n1', role: 'server', machine }] })
    world.run(60_000)
    world.kernels.dispose()
    const { events } = world.trace!
    const end = events.findIndex(({ kind }) => kind === 'exit' || kind === 'crash')
    // Later events belong to the restarted program.
    const lines = events.slice(0, end + 1).flatMap(({ notes }) => notes.map(({ event }) => event))
    const exitCode = /^exit code (\d+)/.exec(events[end]?.reason ?? '')?.[1]
    return { lines: comparable(lines), exitCode: world.findings.length > 0 ? 1 : Number(exitCode) }
  })
}

function comparable(lines: readonly string[]): readonly string[] {
  return lines.filter((line) => line !== '' && !MAY_DIFFER.some(([pattern]) => pattern.test(line)))
}
