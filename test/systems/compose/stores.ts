/** Writes to the three stores in containers, and checks what they hold. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { expect } from 'vitest'
import { clusterFetch } from '../../../runtime/tls/node-fetch.ts'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'
import { fetchOnce } from '../../support/fetch-once.ts'
import { type Deployed, PATIENT } from './deployed.ts'

const WRITES_PER_PHASE = 20

/** Each key is stored with itself as its value. */
export interface Store {
  readonly write: (key: string) => Promise<Response>
  readonly read: (key: string) => Promise<unknown>
}

const valueIn = async (response: Response) => ((await response.json()) as { value?: string }).value

export const STORES = {
  'raft-kv': ({ address, directory }: Deployed): Store => {
    // The projects of 0.9 have neither a token nor a key.
    const tokenFile = join(directory, 'configuration/api.token')
    const headers = existsSync(tokenFile) ? { authorization: `Bearer ${readFileSync(tokenFile, 'utf8').trim()}` } : {}
    const urlOf = (key: string): string => `http://${address}/api/value?key=${key}`
    return {
      write: (key) => fetchOnce(urlOf(key), { method: 'PUT', headers, body: JSON.stringify({ value: key }) }),
      read: (key) => fetchOnce(urlOf(key), { headers }).then(valueIn),
    }
  },
  'dht-kv': ({ address, directory }: Deployed): Store => {
    const keyFile = join(directory, 'configuration/access.key')
    const [scheme, send] = existsSync(keyFile) ? ['https', clusterFetch(keyFile)] : ['http', fetchOnce]
    const ask = (request: object) => send(`${scheme}://${address}`, { method: 'POST', body: JSON.stringify(request) })
    return {
      write: (key) => ask({ type: 'PUT', key, value: key }),
      read: (key) => ask({ type: 'GET', key }).then(valueIn),
    }
  },
  distrisearch: ({ address, directory }: Deployed): Store => {
    const ask = searchAccess.fetch(join(directory, 'configuration/access.key'))
    const files = `https://${address}/api/files`
    return {
      write: (key) => ask(`${files}?path=${key}.txt`, { method: 'PUT', body: key }),
      read: async (key) =>
        (await ask(`${files}/${resourceId({ node: 'uploads', path: `${key}.txt` })}/download`)).text(),
    }
  },
}

/** Runs `action` while keys are written. Returns the keys acknowledged before it began, and those until after its end. */
export async function underLoad({ write }: Store, action: () => Promise<unknown>) {
  const acknowledged: string[] = []
  const over = new AbortController()
  const writers = ['a', 'b', 'c'].map(async (writer) => {
    for (let serial = 0; !over.signal.aborted; serial++) {
      const key = `${writer}${serial}`
      const response = await write(key).catch(() => undefined)
      if (response?.ok === true) acknowledged.push(key)
      await setTimeout(20)
    }
  })
  const moreWrites = async (): Promise<void> => {
    await expect.poll(() => acknowledged.length, PATIENT).toBeGreaterThan(acknowledged.length + WRITES_PER_PHASE)
  }
  try {
    await moreWrites()
    const before = [...acknowledged]
    await action()
    await moreWrites()
    return { before, all: acknowledged }
  } finally {
    over.abort()
    await Promise.all(writers)
  }
}

export async function expectKeys({ read }: Store, keys: readonly string[]): Promise<void> {
  for (const key of keys) expect(await read(key)).toBe(key)
}
