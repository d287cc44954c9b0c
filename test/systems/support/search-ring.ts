import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { SearchNodeState } from '../../../nodes/distrisearch/state/state.ts'
import { nodeByItself } from '../../../systems/ring/node-by-itself.ts'
import { openNodeOptions } from '../../../systems/ring/open-node.ts'
import { hostMachine, type HostedMachine } from '../../../runtime/host/host-machine.ts'
import type { Log } from '../../../runtime/log/log.ts'
import { reservePorts } from '../../support/ports.ts'
import { majorityQuorums } from '../../../nodes/deployments/ring.ts'
import { defaultSearchParameters } from '../../../systems/distrisearch/parameters.ts'
import { distriSearchSystem } from '../../../systems/distrisearch/system.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { until } from '../../runtime/host/support/hosted.ts'

export interface SearchRingNode {
  readonly url: string
  readonly node: HostedMachine
  /** The file with the shared cluster key. */
  readonly keyFile: string
  readonly state: () => SearchNodeState
  /** The log messages of its folder agent. */
  readonly said: readonly string[]
  /** Restarts the node with the same disk and address. */
  readonly again: (changes?: SearchRingOptions) => Promise<SearchRingNode>
}

/** Plain HTTP lets tests use any client. TLS has its own tests. */
const plainSystem = { ...distriSearchSystem, scheme: 'http' } as const

/** Disables authentication, for tests of file handling. */
const openSystem = {
  ...plainSystem,
  http: (...input: Parameters<typeof distriSearchSystem.http>) => {
    const { admit: _admit, ...edge } = distriSearchSystem.http(...input)
    return edge
  },
}

export interface SearchRingOptions {
  /** Whether login is required, as it is in production. */
  readonly hasAccounts?: boolean
  readonly replicas?: number
  /** Watched by the first node. */
  readonly folder?: string
}

/** Starts a gateway node, which stores nothing and forwards requests. Returns its URL. */
export async function gatewayOf(nodes: readonly SearchRingNode[]): Promise<string> {
  const [port] = await reservePorts(1)
  const url = `http://127.0.0.1:${port}`
  const options = { port: port!, seeds: nodes.map((node) => node.url), data: join(temporaryFolder(), 'gateway') }
  const node = await hostMachine(nodeByItself(openSystem, { ...options, role: 'gateway' }))
  onTestFinished(async () => {
    await node.kill()
  })
  return url
}

/** Starts real DistriSearch nodes in this process and waits until they agree on the ring and have a coordinator. */
export async function searchRing(count: number, options: SearchRingOptions = {}): Promise<readonly SearchRingNode[]> {
  const urls = (await reservePorts(count)).map((port) => `http://127.0.0.1:${port}`)
  const data = temporaryFolder()
  const nodes: SearchRingNode[] = []
  for (const [place, url] of urls.entries()) {
    nodes.push(await start(url, urls, join(data, String(place)), place === 0 ? options : { ...options, folder: '' }))
  }
  const isSettled = ({ state }: SearchRingNode): boolean => {
    const { storage, roster } = state()
    const { history, inForce } = storage
    const isOneRing = history.members.size === count && inForce.length === 1 && inForce[0]!.view === history.view
    // The holdings also carry the display names of the nodes.
    return isOneRing && roster.services.size === count && roster.holdings.size === count
  }
  await until(() => nodes.every(isSettled))
  return nodes
}

async function start(
  url: string,
  urls: readonly string[],
  dataDirectory: string,
  options: SearchRingOptions,
): Promise<SearchRingNode> {
  const { replicas = 3, folder = '' } = options
  const parsed = distriSearchSystem.definition.parameters.safeParse({
    ...defaultSearchParameters,
    ...majorityQuorums(replicas),
    GOSSIP_INTERVAL: '100ms',
    SUSPECT_AFTER: '600ms',
    HEARTBEAT_TIMEOUT: '50ms',
    ELECTION_INTERVAL: ['200ms', '400ms'],
  })
  if (!parsed.success) throw new Error(parsed.error.message)
  const listen = [{ host: '127.0.0.1', port: Number(new URL(url).port) }]
  const voters = urls.slice(0, urls.length < 3 ? 1 : 3)
  const seeds = urls.slice(0, 1)
  const said: string[] = []
  const say = (_fields: object, message: string): void => void said.push(message)
  const log: Log = { info: say, warn: say, error: say }
  const keyFile = join(dataDirectory, '..', 'access.key')
  const made = { keyFile, url, listen, seeds, tokens: 4, parameters: parsed.data, dataDirectory, voters }
  const node = await hostMachine({
    ...openNodeOptions(options.hasAccounts === true ? plainSystem : openSystem, made, {
      log,
      ...(folder === '' ? {} : { folder }),
    }),
    ...(voters.includes(url) ? { firstDisk: distriSearchSystem.electorate!.disk(url) } : {}),
  })
  onTestFinished(async () => {
    await node.kill()
  })
  return {
    url,
    node,
    keyFile,
    state: () => node.state() as SearchNodeState,
    said,
    again: (changes) => start(url, urls, dataDirectory, { ...options, ...changes }),
  }
}
