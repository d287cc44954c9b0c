import { readdirSync, rmSync } from 'node:fs'
import { z } from 'zod'
import { MOST_TOKENS } from '../../nodes/dht/messages/member.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { nodeUrl, parseNodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import type { Schema } from '../../sim/machine/protocol.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { address as addressSchema, namesHere, NODE_NAME, nodeName, readNodeFile } from '../cluster/configuration.ts'
import { configurationFile, type Layout } from '../cluster/layout.ts'
import { isFree } from '../cluster/setup/plan-addresses.ts'
import { writeJson } from '../cluster/setup/write-json.ts'
import type { OpenSystem } from './system.ts'

/** The configuration file of a node in a system with dynamic membership. */
export interface OpenNodeFile {
  readonly system: string
  readonly node: NodeId
  readonly listen: readonly Address[]
  /** The URL that clients and other nodes use. */
  readonly url: string
  readonly seeds: readonly string[]
  /** The number of virtual nodes. Only used on the first start. */
  readonly tokens: number
  /** The initial voters, if the system elects a leader. */
  readonly voters?: readonly string[] | undefined
  /** The node in whose place it was added, so that a repeated `replace` adds no further one. */
  readonly replaces?: string | undefined
}

const openNodeSchema = ({ scheme }: OpenSystem): Schema<OpenNodeFile> => {
  const url = z.string().transform((text, context) => {
    try {
      return parseNodeUrl(text, scheme)
    } catch (error) {
      context.addIssue({ code: 'custom', message: (error as Error).message })
      return z.NEVER
    }
  })
  return z.strictObject({
    system: z.string(),
    node: nodeName,
    listen: z.array(addressSchema).min(1),
    url,
    seeds: z.array(url),
    tokens: z.int().min(1).max(MOST_TOKENS),
    voters: z.array(url).optional(),
    replaces: z.string().optional(),
  })
}

export function readOpenNode(layout: Layout, system: OpenSystem, id: NodeId): OpenNodeFile {
  return readNodeFile(layout, system, id, openNodeSchema(system), 'node')
}

/** Reads the configuration of every ring node in this directory. */
export function nodesHere(layout: Layout, system: OpenSystem): readonly OpenNodeFile[] {
  return namesHere(layout).servers.map((id) => readOpenNode(layout, system, id))
}

export interface NewNode extends Pick<OpenNodeFile, 'replaces'> {
  /** Default: the next free one, as for the address. */
  readonly name?: NodeId | undefined
  readonly address?: Address | undefined
}

/** Writes the configuration file of a joining node. A running `petrel up` then starts it. */
export async function writeNode(
  layout: Layout,
  system: OpenSystem,
  nodes: readonly OpenNodeFile[],
  { name, address, replaces }: NewNode,
): Promise<OpenNodeFile> {
  const [first] = nodes
  const node = name ?? nextName(layout, nodes)
  if (!NODE_NAME.test(node) || node === 'params') {
    throw new UsageError('bad-name', `${node} is not a valid node name. Use at most 63 letters, digits, - and _.`)
  }
  const at = address ?? (await nextAddress(nodes))
  const taken = nodes.find(({ listen }) => listen.some((one) => formatAddress(one) === formatAddress(at)))
  if (taken !== undefined)
    throw new UsageError('same-address', `${taken.node} already uses ${formatAddress(at)}. Choose a different address.`)
  const url = nodeUrl(at, system.scheme)
  const file = {
    system: system.name,
    node,
    listen: [at],
    url,
    tokens: first!.tokens,
    ...(replaces !== undefined && { replaces }),
  }
  // A node that returns no longer counts as replaced.
  for (const other of nodes) if (other.replaces === node) writeNodeFile(layout, { ...other, replaces: undefined })
  const seeds = nodes.slice(0, 2).map((other) => other.url)
  writeNodeFile(layout, { ...file, seeds })
  return { ...file, seeds }
}

/** Deletes a departed node's configuration and removes it from the other nodes' seeds. */
export function removeNode(layout: Layout, nodes: readonly OpenNodeFile[], gone: OpenNodeFile): void {
  const others = nodes.filter(({ node }) => node !== gone.node)
  for (const file of others) {
    if (!file.seeds.includes(gone.url)) continue
    const seeds = file.seeds.filter((seed) => seed !== gone.url)
    writeNodeFile(layout, { ...file, seeds: seeds.length > 0 ? seeds : others.slice(0, 2).map(({ url }) => url) })
  }
  rmSync(configurationFile(layout, gone.node), { force: true })
}

export function writeNodeFile(layout: Layout, file: OpenNodeFile): void {
  writeJson(configurationFile(layout, file.node), { ...file, listen: file.listen.map(formatAddress) })
}

/** Skips the names of departed nodes too, because their data directories still exist. */
function nextName({ data }: Layout, nodes: readonly OpenNodeFile[]): NodeId {
  const names = [...nodes.map(({ node }) => node), ...(pathExists(data) ? readdirSync(data) : [])]
  const numbers = names.map((node) => Number(/^n(\d+)$/.exec(node)?.[1] ?? 0))
  return `n${Math.max(...numbers) + 1}`
}

async function nextAddress(nodes: readonly OpenNodeFile[]): Promise<Address> {
  const addresses = nodes.flatMap(({ listen }) => listen)
  const { host } = addresses[0]!
  let port = Math.max(...addresses.map((one) => one.port)) + 1
  while (!(await isFree(host, port))) port++
  return { host, port }
}
