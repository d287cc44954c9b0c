/** The data and the load that the two key-value stores share. */
import { readFileSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type BackupEntry, writeBackup } from '../../systems/cluster/backup-file.ts'
import { layoutOf } from '../../systems/cluster/layout.ts'
import { DEFAULT_TOKENS } from '../../nodes/deployments/ring.ts'
import type { Site } from './site.ts'

export const SERVERS = ['n1', 'n2', 'n3']
export const DIRECTORY = ['--directory', 'cluster']
export const SMALL_VALUE = 'v'.repeat(100)
/** The longest value that `raft-kv` takes. */
const LARGE_VALUE = 'v'.repeat(8192)
const WRITERS = 16
/** Three writes in four are large, so they add up to about three times the stored values, and journals get compacted. */
const KEYS_PER_WRITE = 20
/** A prime, so that successive writes go to distant keys. */
const KEY_STEP = 104_729
const MAX_ATTEMPTS = 100
const RETRY_MS = 100

const agent = new Agent({ keepAlive: true })

/** Sets up three servers from a backup. Loading a million keys through HTTP would take longer than all the measurements. */
export async function restoreKeys(site: Site, system: string, keys: number): Promise<void> {
  const shape = ['--nodes', SERVERS.length, '--base-port', site.basePort]
  await site.run('setup', system, ...shape, '--directory', 'empty')
  const parametersFile = join(layoutOf(join(site.folder, 'empty')).configuration, 'params.json')
  const parameters = JSON.parse(readFileSync(parametersFile, 'utf8')) as Record<string, unknown>
  const tokens = system === 'dht-kv' ? { tokens: DEFAULT_TOKENS } : {}
  const header = { system, startedAt: new Date().toISOString(), parameters, ...tokens }
  await writeBackup(join(site.folder, 'keys.backup'), header, listEntries(keys))
  await site.run('setup', system, '--restore', 'keys.backup', ...shape, ...DIRECTORY)
}

function* listEntries(keys: number): Generator<BackupEntry> {
  for (let key = 0; key < keys; key++) yield [`key${key}`, SMALL_VALUE]
}

export function pickKey(step: number, keys: number): string {
  return `key${(step * KEY_STEP) % keys}`
}

/** Makes a number of writes in proportion to the store, without adding to its data. `put` resolves to the HTTP status. */
export async function rewrite(
  keys: number,
  put: (key: string, value: string, writer: number) => Promise<number>,
): Promise<void> {
  let step = 0
  const write = async (writer: number): Promise<void> => {
    while (step < keys / KEYS_PER_WRITE) {
      const [key, value] = step++ % 4 === 0 ? [pickKey(step, keys), SMALL_VALUE] : [`large${writer}`, LARGE_VALUE]
      await insist(() => put(key, value, writer))
    }
  }
  await Promise.all(Array.from({ length: WRITERS }, (_, writer) => write(writer)))
}

/** Repeats a request that a busy store has refused. */
async function insist(send: () => Promise<number>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const status = await send()
    if (status === 200) return
    if (attempt === MAX_ATTEMPTS) throw new Error(`a write failed ${attempt} times, the last with status ${status}`)
    await sleep(RETRY_MS)
  }
}

/** Resolves to the status, or to 0 if there was no response. It needs less CPU time than `fetch`, which the nodes would lack. */
export function sendJson(port: number, method: string, path: string, body?: object): Promise<number> {
  const options = { host: '127.0.0.1', port, method, path, agent, headers: { 'content-type': 'application/json' } }
  return new Promise((resolve) => {
    request(options, (response) => response.resume().once('close', () => resolve(response.statusCode!)))
      .once('error', () => resolve(0))
      .end(body && JSON.stringify(body))
  })
}
