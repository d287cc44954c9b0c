import { readdirSync, rmSync } from 'node:fs'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import { formatAddress } from '../../../runtime/net/addresses/address-text.ts'
import { nodeUrl } from '../../../runtime/net/addresses/node-url.ts'
import type { OpenSystem } from '../system/system.ts'
import { NODE_NAME, type OpenNodeConfiguration, readOpenNode, serversHere } from '../configuration.ts'
import { configurationFile, type Layout } from '../layout.ts'
import { isFree } from '../setup/plan-addresses.ts'
import { writeJson } from '../setup/write-json.ts'
import { pathExists } from '../../../runtime/disk/io-error.ts'

/** Reads the configuration of every ring node in this directory. */
export function nodesHere(layout: Layout, system: OpenSystem): readonly OpenNodeConfiguration[] {
  return serversHere(layout, system).map((id) => readOpenNode(layout, system, id))
}

/** Writes the configuration file of a joining node. A running `petrel up` then starts it. */
export async function writeNode(
  layout: Layout,
  system: OpenSystem,
  nodes: readonly OpenNodeConfiguration[],
  name: NodeId | undefined,
  address: Address | undefined,
): Promise<OpenNodeConfiguration> {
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
  const file = { system: system.name, node, listen: [at], url, tokens: first!.tokens }
  const seeds = nodes.slice(0, 2).map((other) => other.url)
  writeNodeFile(layout, { ...file, seeds })
  return { ...file, seeds }
}

/** Deletes a departed node's configuration and removes it from the other nodes' seeds. */
export function removeNode(layout: Layout, nodes: readonly OpenNodeConfiguration[], gone: OpenNodeConfiguration): void {
  const others = nodes.filter(({ node }) => node !== gone.node)
  for (const file of others) {
    if (!file.seeds.includes(gone.url)) continue
    const seeds = file.seeds.filter((seed) => seed !== gone.url)
    writeNodeFile(layout, { ...file, seeds: seeds.length > 0 ? seeds : others.slice(0, 2).map(({ url }) => url) })
  }
  rmSync(configurationFile(layout, gone.node), { force: true })
}

export function writeNodeFile(layout: Layout, file: OpenNodeConfiguration): void {
  writeJson(configurationFile(layout, file.node), { ...file, listen: file.listen.map(formatAddress) })
}

/** Skips the names of departed nodes too, because their data directories still exist. */
function nextName({ data }: Layout, nodes: readonly OpenNodeConfiguration[]): NodeId {
  const names = [...nodes.map(({ node }) => node), ...(pathExists(data) ? readdirSync(data) : [])]
  const numbers = names.map((node) => Number(/^n(\d+)$/.exec(node)?.[1] ?? 0))
  return `n${Math.max(...numbers) + 1}`
}

async function nextAddress(nodes: readonly OpenNodeConfiguration[]): Promise<Address> {
  const addresses = nodes.flatMap(({ listen }) => listen)
  const { host } = addresses[0]!
  let port = Math.max(...addresses.map((one) => one.port)) + 1
  while (!(await isFree(host, port))) port++
  return { host, port }
}
