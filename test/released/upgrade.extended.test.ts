/** Runs real nodes of the latest release beside today's, and then follows the changelog's upgrade steps. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { OTHER_RELEASE } from '../../runtime/net/header.ts'
import { ROOT } from '../support/compiler.ts'
import { reservePorts } from '../support/ports.ts'
import { RELEASED_PACKAGE } from '../support/released-package.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { type Running, running } from '../systems/cluster/support/running.ts'
import { type Build, buildAt, mustRun } from './support/petrel.ts'

const PATIENT = { timeout: 120_000, interval: 250 }

/** The client's requests. Each key has itself as its value. */
interface Requests {
  readonly write: (key: string) => string
  readonly read: (key: string) => string
  readonly backup: string
}

const KEY_VALUE: Requests = { write: (key) => `set ${key} ${key}`, read: (key) => `get ${key}`, backup: 'backup' }
const FILES: Requests = {
  write: (key) => `put ${key}.txt`,
  read: (key) => `get uploads/${key}.txt -`,
  backup: 'checkpoint',
}
const KEYS = ['before', 'mixed', 'after']

/** The client's exit codes for a request that got no answer, as happens while nodes start or elect a leader. */
const UNANSWERED: ReadonlySet<number | null> = new Set([2, 69])

/** Repeats a client's command until it gets an answer, which must be a success. */
async function outputOf(args: readonly string[], folder: string, code: string): Promise<string> {
  const answered = await vi.waitFor(async () => {
    const client = running(args, folder, {}, code)
    if (UNANSWERED.has(await client.closed)) throw new Error(client.text())
    return client
  }, PATIENT)
  expect(await answered.closed, `output: ${answered.text()}`).toBe(0)
  // The client's notes, such as whom it waits for, go to the same text.
  return answered
    .text()
    .replaceAll(/^petrel: .*\n/gm, '')
    .trim()
}

async function stop(...nodes: readonly Running[]): Promise<void> {
  for (const node of nodes) node.signal('SIGTERM')
  for (const node of nodes) expect(await node.closed, `output: ${node.text()}`).toBe(0)
}

test.runIf(RELEASED_PACKAGE !== '').each([
  ['raft-kv', KEY_VALUE],
  ['dht-kv', KEY_VALUE],
  ['distrisearch', FILES],
])(
  '%s of 0.9 refuses an upgraded node, and has all its data once every node is upgraded',
  { timeout: 600_000 },
  async (system, { write, read, backup }) => {
    const [released, current] = [buildAt(RELEASED_PACKAGE), buildAt(ROOT)]
    const folder = temporaryFolder()
    for (const key of KEYS) writeFileSync(join(folder, `${key}.txt`), key)
    const start = ({ root }: Build, name: string): Running => running(['node', system, name], folder, {}, root)
    const ask = ({ root }: Build, request: string): Promise<string> =>
      outputOf(['client', system, ...request.split(' ')], folder, root)

    const [port] = await reservePorts(3)
    mustRun(released, folder, `setup ${system} --nodes 3 --base-port ${port}`)
    const old = [start(released, 'n1'), start(released, 'n2')]
    const third = start(released, 'n3')
    await Promise.all([...old, third].map((node) => node.says(/is member|became (?:leader|follower)/)))
    await ask(released, write('before'))
    await ask(released, `${backup} saved`)

    await stop(third)
    const early = start(current, 'n3')
    await early.says(new RegExp(OTHER_RELEASE))
    await expect.poll(() => old.map((node) => node.text()).join(''), PATIENT).toContain('another version')
    await ask(released, write('mixed'))

    await stop(early, ...old)
    const upgraded = ['n1', 'n2', 'n3'].map((name) => start(current, name))
    await ask(current, write('after'))
    for (const key of KEYS) expect(await ask(current, read(key))).toBe(key)
    await ask(current, 'verify saved')
    await ask(current, `${backup} saved-again`)

    // A majority now needs the node that was refused.
    await stop(upgraded.shift()!)
    for (const key of KEYS) expect(await ask(current, read(key))).toBe(key)
    await stop(...upgraded)
  },
)

/** The sample data of 0.9 needs the option that the client's message names, as the changelog says. */
test.runIf(RELEASED_PACKAGE !== '').each([
  ['coffee-shop', '--transactions 2000', '--max-rejected 25'],
  ['bike-rides', '--trips 2000', '--weather-next-day'],
])('%s of 0.9 gives the same answers after an upgrade', { timeout: 600_000 }, async (system, size, option) => {
  const [released, current] = [buildAt(RELEASED_PACKAGE), buildAt(ROOT)]
  const folder = temporaryFolder()
  mustRun(released, folder, `data ${system} ${size} --out input`)
  mustRun(released, folder, `compute ${system} --data input --results expected`)
  const [port] = await reservePorts(1)

  async function answersOf(build: Build, results: string, ...options: readonly string[]): Promise<readonly string[]> {
    const cluster = running(['up', system, '--base-port', `${port}`], folder, {}, build.root)
    await cluster.says(/^(?=[^]*gateway +is up)(?=[^]*leads the monitors)/)
    mustRun(build, folder, ['client', system, '--data input --results', results, ...options].join(' '))
    cluster.signal('SIGINT')
    expect(await cluster.closed, `output: ${cluster.text()}`).toBe(0)
    const [session] = readdirSync(join(folder, results))
    return textsIn(join(folder, results, session!))
  }

  const expected = textsIn(join(folder, 'expected'))
  expect(expected).not.toEqual([])
  expect(await answersOf(released, 'before')).toEqual(expected)
  expect(await answersOf(current, 'after', option)).toEqual(expected)
})

function textsIn(folder: string): readonly string[] {
  return readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'))
}
