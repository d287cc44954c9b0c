import { join } from 'node:path'
import { expect } from 'vitest'
import { reservePorts } from '../../support/ports.ts'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { searchClient } from '../../../systems/distrisearch/client/commands.ts'
import { type Running, running } from '../cluster/support/running.ts'

/** A node started from the command line, with its cluster key. */
export interface SearchProcess {
  readonly url: string
  readonly keyFile: string
  readonly process: Running
  /** Sends a request as the cluster operator. */
  readonly ask: (path: string, options?: RequestInit) => Promise<Response>
  /** Runs `petrel client distrisearch` as the operator and returns its output. */
  readonly client: (...words: readonly string[]) => Promise<string>
  /** Reads one value from `/metrics`. */
  readonly metric: (name: string) => Promise<number | undefined>
}

/** Starts `petrel node distrisearch` and waits until it is ready. */
export async function searchProcess(folder: string, seeds: readonly SearchProcess[] = []): Promise<SearchProcess> {
  const [port] = await reservePorts(1)
  const url = `https://127.0.0.1:${port}`
  const keyFile = seeds[0]?.keyFile ?? join(folder, String(port), 'access.key')
  const words = ['--port', String(port), '--data', join(folder, String(port)), '--metrics', '127.0.0.1:0']
  const joining =
    seeds.length === 0 ? ['--new-cluster'] : ['--seeds', seeds.map((seed) => seed.url).join(','), '--key', keyFile]
  const node = running(['node', 'distrisearch', ...words, ...joining], folder)
  const placeIn = (text: string): string | undefined => /"serving":"([\d.:]+)"/.exec(text)?.[1]
  await expect.poll(() => placeIn(node.text()), { timeout: 60_000 }).toBeDefined()
  const place = placeIn(node.text())!
  const asOperator = searchAccess.fetch(keyFile)
  const isReady = async (): Promise<number> => (await asOperator(`${url}/health/ready`)).status
  await expect.poll(isReady, { timeout: 30_000 }).toBe(200)
  return {
    url,
    keyFile,
    process: node,
    ask: (path, options) => asOperator(`${url}${path}`, options),
    client: async (...asked) => (await searchClient.workOf(asked)!([url], keyFile)).text,
    metric: async (name) => {
      const text = await (await fetch(`http://${place}/metrics`)).text()
      const line = text.split('\n').find((one) => one.replace(/node="[^"]*",?|,node="[^"]*"/, '').startsWith(name))
      return line === undefined ? undefined : Number(line.split(' ').at(-1))
    },
  }
}
