import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, onTestFinished, test } from 'vitest'
import { worldOf } from '../../../explore/run/run.ts'
import { executeRun, outsidePromises, planRun } from '../../../index.ts'
import { DATABASE_FAULT_KINDS } from '../../../sim/faults/database-faults.ts'
import { spawn, spawnSync } from '../../support/child-process.ts'
import { POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { counter } from './support/petrel.config.mjs'

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url))
const binaries = POSTGRES_BINS[0]

function invocation(words: string, tmp: string, more: object = {}) {
  const env = {
    PETREL_CACHE_DIR: pathOf('../../../node_modules/.cache/petrel'),
    ...process.env,
    TMPDIR: tmp,
    PETREL_POSTGRES_BIN: binaries,
    PETREL_REDIS_BIN: REDIS_BIN,
    ...more,
  }
  const args = [pathOf('../../../bin/petrel.js'), ...words.split(' '), '--config', pathOf('support/petrel.config.mjs')]
  return [process.execPath, args as string[], { cwd: tmp, env, encoding: 'utf8' }] as const
}

function directoriesIn(tmp: string): string[] {
  return readdirSync(tmp).filter((name) => name.startsWith('petrel-db-'))
}

function livingProcesses(): { pid: number; parent: number; session: number }[] {
  return readdirSync('/proc')
    .filter(Number)
    .flatMap((pid) => {
      try {
        const [state, parent, , session] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ')
        return state === 'Z' ? [] : { pid: Number(pid), parent: Number(parent), session: Number(session) }
      } catch {
        return []
      }
    })
}

/** Starts a long sweep, and returns once both servers run. Each supervisor leads a session. */
async function startSweep(tmp: string) {
  const child = spawn(...invocation('run both --runs 100000 --jobs 1', tmp))
  onTestFinished(() => void child.kill('SIGKILL'))
  await expect
    .poll(() => directoriesIn(tmp).some((name) => existsSync(join(tmp, name, 'server/redis'))), { timeout: 150_000 })
    .toBe(true)
  const supervisors = livingProcesses()
    .filter(({ parent }) => parent === child.pid)
    .map(({ pid }) => pid)
  const servers = () => livingProcesses().filter(({ session }) => supervisors.includes(session))
  expect(servers().length).toBeGreaterThan(4)
  return { child, supervisors, servers }
}

describe.skipIf(binaries === undefined)('a database in a scenario', () => {
  const scenario = counter({ binaries })

  test('every kind of database fault is injected, and a correct service survives them', async () => {
    const effects = new Set<string>()
    for (let seed = 1; seed <= 12; seed++) {
      const plan = planRun(scenario, seed, scenario.defaults, { nemesis: DATABASE_FAULT_KINDS })
      const { violations, faults } = await outsidePromises(() => executeRun(scenario, plan))
      expect(violations).toEqual([])
      for (const effect of Object.keys(faults)) effects.add(effect)
    }
    expect([...effects]).toEqual(expect.arrayContaining([...DATABASE_FAULT_KINDS, 'kill', 'pause']))
  })

  test('interleaved runs do not disturb each other', () =>
    outsidePromises(() => {
      const start = (seed: number) =>
        worldOf(scenario, planRun(scenario, seed, scenario.defaults, { nemesis: ['database-restart'] }), {
          verify: true,
        })
      const [alone, interleaved] = [[1, 2].map(start), [1, 2].map(start)]
      for (const world of alone) world.run(2000)
      for (let ms = 250; ms <= 2000; ms += 250) for (const world of interleaved) world.run(ms)
      for (const world of [...alone, ...interleaved]) world.kernels.dispose()
      expect(interleaved.map(({ hash }) => hash.contents)).toEqual(alone.map(({ hash }) => hash.contents))
    }))
})

describe.skipIf(binaries === undefined || REDIS_BIN === '')('the command line', () => {
  test('finds an unsafe retry after a lost COMMIT reply, and replay warns when the schema has changed', () => {
    const tmp = temporaryFolder()
    const found = spawnSync(
      ...invocation('run counter --bug blind-retry --seed 1 --runs 100 --bail --no-shrink --jobs 1 --json', tmp),
    )
    expect(found).toMatchObject({ status: 1 })
    const [token] = /v\d\.counter\.[\w.-]+/.exec(found.stdout)!
    const replay = spawnSync(...invocation(`replay ${token}`, tmp, { MORE_SCHEMA: ';' }))
    expect(replay.stderr.replaceAll(/\s+/g, ' ')).toMatch(
      /recorded with db: PostgreSQL [\d.]+, schema \w{7}, but this run uses/,
    )
    expect(replay.stdout).toContain('recorded twice')
    expect(directoriesIn(tmp)).toEqual([])
  })

  test('leaves nothing behind after Ctrl-C', async () => {
    const tmp = temporaryFolder()
    const { child, servers } = await startSweep(tmp)
    child.kill('SIGINT')
    expect(await once(child, 'close')).toEqual([130, null])
    expect(directoriesIn(tmp)).toEqual([])
    await expect.poll(servers).toEqual([])
  })

  test('after kill -9 the servers exit, and the next run removes what a killed supervisor left', async () => {
    const tmp = temporaryFolder()
    const { child, supervisors, servers } = await startSweep(tmp)
    child.kill('SIGSTOP')
    process.kill(supervisors[0]!, 'SIGKILL')
    child.kill('SIGKILL')
    await expect.poll(servers).toEqual([])
    expect(directoriesIn(tmp)).toHaveLength(1)
    const { status, stdout, stderr } = spawnSync(...invocation('run both --seed 1 --runs 2 --jobs 2 --verify', tmp))
    expect({ status, output: status === 0 ? '' : stdout + stderr }).toEqual({ status: 0, output: '' })
    expect(directoriesIn(tmp)).toEqual([])
  })

  test.each([
    ['a compiler', ['PATH', 'PETREL_CACHE_DIR'], 'install gcc'],
    ['a server', ['PETREL_POSTGRES_BIN'], 'install postgresql'],
  ])('exits with 69 without %s', (_what, variables, command) => {
    const tmp = temporaryFolder()
    const { status, stderr } = spawnSync(
      ...invocation('run counter --runs 1', tmp, Object.fromEntries(variables.map((name) => [name, tmp]))),
    )
    expect([status, stderr.replaceAll(/\s+/g, ' ')]).toEqual([69, expect.stringContaining(command)])
  })
})
