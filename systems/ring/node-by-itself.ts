import { isIP } from 'node:net'
import { join } from 'node:path'
import { DEFAULT_TOKENS } from '../../nodes/deployments/ring.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import { parseAddress } from '../../runtime/net/addresses/address-text.ts'
import { addressOfUrl, nodeUrl, parseNodeUrl } from '../../runtime/net/addresses/node-url.ts'
import { createClusterKey } from '../../runtime/tls/key-file.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { readParameters } from '../cluster/configuration.ts'
import { defaultDirectory } from '../cluster/layout.ts'
import type { OwnWords, ServerWishes } from '../cluster/system/options.ts'
import { rememberedSeeds } from './find-ring.ts'
import { type OpenNode, openNodeOptions, ownKeyFile } from './open-node.ts'
import type { OpenSystem } from './system.ts'

const DEFAULT_PORT = 8080
/** The default URL of a standalone node. */
export function ownUrl({ scheme }: OpenSystem, port = DEFAULT_PORT): string {
  return nodeUrl({ host: '127.0.0.1', port }, scheme)
}

export function nodeByItself(system: OpenSystem, options: OwnWords & ServerWishes): HostOptions {
  const url = urlOf(system, options)
  const port = options.port ?? addressOfUrl(url)!.port
  const seeds = (options.seeds ?? []).map((seed) =>
    checked('--seeds', seed, (text) => parseNodeUrl(text, system.scheme)),
  )
  const isFirst = seeds.every((seed) => seed === url)
  const dataDirectory = options.data ?? ownDirectory(system, port)
  const node: OpenNode = {
    url,
    listen: options.listen === undefined ? [ownAddress(url, port)] : listenAt(options.listen, port),
    seeds,
    tokens: options.tokens ?? DEFAULT_TOKENS,
    parameters: parametersOf(system, options),
    insistsOn: options.parameters === undefined ? (options.replicas === undefined ? 'nothing' : 'replicas') : 'all',
    dataDirectory,
    keyFile: keyFileOf(options),
  }
  if (system.scheme === 'https' && !isFirst && !pathExists(node.keyFile ?? ownKeyFile(dataDirectory))) {
    throw new UsageError(
      'no-key',
      "--seeds: joining requires the cluster's key. Copy access.key from another node and pass it with --key.",
    )
  }
  // A first node that rejoins after a disk loss has forgotten its votes.
  const firstDisk = isFirst && rememberedSeeds(dataDirectory).length === 0 ? system.electorate?.disk(url) : undefined
  return { ...openNodeOptions(system, node, options), ...(firstDisk === undefined ? {} : { firstDisk }) }
}

function keyFileOf({ key, newCluster = false }: OwnWords): string | undefined {
  if (key === undefined) return undefined
  if (newCluster) createClusterKey(key)
  if (pathExists(key)) return key
  throw new UsageError('no-key', `--key ${key}: there is no such file. Copy access.key from another node.`)
}

/** The default data directory of a standalone node. */
export function ownDirectory({ name }: OpenSystem, port = DEFAULT_PORT): string {
  return join(defaultDirectory(name), String(port))
}

function urlOf(system: OpenSystem, { host, port }: OwnWords): string {
  if (host === undefined) return ownUrl(system, port)
  return checked('--host', host, (text) => parseNodeUrl(text, system.scheme))
}

/** Derives the default listen address from the node's URL. */
function ownAddress(url: string, port: number): Address {
  const { host } = addressOfUrl(url)!
  return { host: host === 'localhost' ? '127.0.0.1' : host, port }
}

/** Parses listen addresses such as `0.0.0.0` or `0.0.0.0:8080`. */
function listenAt(places: readonly string[], port: number): readonly Address[] {
  return places.map((place) => (isIP(place) === 0 ? checked('--listen', place, parseAddress) : { host: place, port }))
}

function parametersOf(system: OpenSystem, { parameters, replicas }: OwnWords): unknown {
  if (parameters !== undefined && replicas !== undefined) {
    throw new UsageError(
      'two-parameters',
      '--replicas cannot be combined with --parameters. Set REPLICAS in the parameters file.',
    )
  }
  if (parameters !== undefined) return readParameters({ parametersFile: parameters }, system)
  const written = {
    ...system.definition.defaultParameters,
    ...(replicas === undefined ? {} : system.replicated(replicas)),
  }
  const parsed = system.definition.parameters.safeParse(written)
  if (!parsed.success) throw new Error(parsed.error.message)
  return parsed.data
}

function checked<Value>(option: string, text: string, read: (text: string) => Value): Value {
  try {
    return read(text)
  } catch (error) {
    throw new UsageError('bad-address', `${option}: ${(error as Error).message}.`)
  }
}
