import { createServer } from 'node:net'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { MOST_CONFIGURATION_BYTES, readText } from '../../../runtime/text/read-text.ts'
import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import { parseAddress } from '../../../runtime/net/addresses/address-text.ts'
import { NODE_NAME } from '../configuration.ts'
import type { Addresses } from '../system/options.ts'
import { networkInterfaces } from 'node:os'
import { isIoError } from '../../../runtime/disk/io-error.ts'

const FIRST_PORT = 7101
const PORT_STEP = 100
const LAST_PORT = 65_535

export interface AddressOptions {
  readonly servers: number
  /** Host names or addresses. Servers are assigned to them round-robin. */
  readonly hosts: readonly string[]
  /** The first of the consecutive ports on each host. Default: the start of a free block. */
  readonly basePort?: number | undefined
  /** How many more ports the free block has after those of the servers. */
  readonly sparePorts?: number
}

/** Assigns an address to each server: `n1` gets the first port of the first host, and so on. */
export async function planAddresses({ servers, hosts, basePort, sparePorts = 0 }: AddressOptions): Promise<Addresses> {
  const perHost = Math.ceil(servers / hosts.length)
  const first = basePort ?? (await freeBlock(perHost + sparePorts, hosts))
  if (first + perHost - 1 > LAST_PORT) {
    throw new UsageError(
      'bad-port',
      `--base-port ${first} is too high for ${perHost} consecutive ports. Use a lower port.`,
    )
  }
  return Object.fromEntries(
    Array.from({ length: servers }, (_, index) => [
      `n${index + 1}`,
      { host: hosts[index % hosts.length]!, port: first + Math.floor(index / hosts.length) },
    ]),
  )
}

/** Reads a file with one server per line, such as `n1 10.0.0.1:7001`. A # starts a comment. */
export function readAddresses(file: string): Addresses {
  const addresses: Record<NodeId, Address> = {}
  for (const [index, text] of textOf(file).split('\n').entries()) {
    const [id, address, ...more] = text.replace(/#.*/, '').trim().split(/\s+/)
    if (id === undefined || id === '') continue
    const refuse = (message: string): never => {
      throw new UsageError('bad-addresses', `${file}, line ${index + 1}: ${message}.`)
    }
    if (address === undefined || more.length > 0 || !NODE_NAME.test(id)) {
      refuse('expected a name and an address, such as n1 10.0.0.1:7001')
    }
    if (Object.hasOwn(addresses, id)) refuse(`${id} is listed twice`)
    try {
      addresses[id] = parseAddress(address!)
    } catch (error) {
      refuse((error as Error).message)
    }
  }
  if (Object.keys(addresses).length === 0)
    throw new UsageError(
      'bad-addresses',
      `${file} lists no servers. Add one line per server, such as: n1 10.0.0.1:7001`,
    )
  return addresses
}

function textOf(file: string): string {
  try {
    return readText(file, MOST_CONFIGURATION_BYTES)
  } catch (error) {
    if (error instanceof UsageError || isIoError(error)) throw error
    throw new UsageError('bad-addresses', `${file} can't be read (${(error as Error).message}).`)
  }
}

/** Finds the first block of consecutive free ports, as far as this host can tell. */
async function freeBlock(count: number, hosts: readonly string[]): Promise<number> {
  const [host = '127.0.0.1'] = hosts
  for (let first = FIRST_PORT; first + count <= FIRST_PORT + 50 * PORT_STEP; first += PORT_STEP) {
    const ports = Array.from({ length: count }, (_, index) => first + index)
    const free = await Promise.all(ports.map((port) => isFree(host, port)))
    if (free.every(Boolean)) return first
  }
  throw new UsageError('no-ports', `Could not find ${count} consecutive free ports. Choose the first with --base-port.`)
}

/** Whether the port is free. Ports on other hosts cannot be checked and count as free. */
export function isFree(host: string, port: number): Promise<boolean> {
  const server = createServer()
  return new Promise((resolve) => {
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code !== 'EADDRINUSE'))
    server.listen(port, host, () => server.close(() => resolve(true)))
  })
}

/** Whether the address belongs to this host. */
export function isHere({ host }: Address): boolean {
  if (host === 'localhost') return true
  return Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === host))
}
