import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { MOST_CONFIGURATION_BYTES, readText } from '../../runtime/text/read-text.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import type { Schema } from '../../sim/machine/protocol.ts'
import { parseAddress } from '../../runtime/net/addresses/address-text.ts'
import { schemaWords } from '../../sim/validation/schema-words.ts'
import type { DeployedSystem } from './system/system.ts'
import { configurationFile, type Layout } from './layout.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

/** Valid node names. They are also used as file names. */
export const NODE_NAME = /^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$/

/** Parses an address such as `127.0.0.1:9000`. */
export const address: z.ZodType<Address, string> = z.string().transform((text, context) => {
  try {
    return parseAddress(text)
  } catch (error) {
    context.addIssue({ code: 'custom', message: (error as Error).message })
    return z.NEVER
  }
})

export const nodeName = z.string().regex(NODE_NAME, 'a name must have at most 63 letters, digits, - and _')
export const serverAddresses = z
  .record(nodeName, address)
  .refine((all) => Object.keys(all).length > 0, 'there is no server')

/** A client's configuration file. */
export interface ClientConfiguration {
  readonly system: string
  readonly node: NodeId
  readonly servers: Readonly<Record<NodeId, Address>>
}

const clientSchema = z.strictObject({ system: z.string(), node: nodeName, servers: serverAddresses })

export function readClient(layout: Layout, system: DeployedSystem, id: NodeId): ClientConfiguration {
  return readNodeFile(layout, system, id, clientSchema, 'client')
}

export function readParameters<Parameters>(
  { parametersFile }: Pick<Layout, 'parametersFile'>,
  system: DeployedSystem<Parameters>,
): Parameters {
  const withoutTls: Schema<Parameters> = {
    safeParse: (file) => {
      const parsed = tlsSchema.safeParse(file)
      if (!parsed.success) return parsed
      const { TLS: _tls, INSECURE: _insecure, ...parameters } = parsed.data
      return system.definition.parameters.safeParse(parameters)
    },
  }
  return readChecked(parametersFile, withoutTls, system.name)
}

/** The parameters that all systems share. */
const tlsSchema = z.looseObject({ TLS: z.boolean().optional(), INSECURE: z.boolean().optional() })

/** Reads the parameters file without applying a system's schema. Empty before setup. */
export function rawParameters({ parametersFile }: Pick<Layout, 'parametersFile'>): {
  readonly TLS?: boolean | undefined
  readonly INSECURE?: boolean | undefined
} {
  return pathExists(parametersFile) ? readChecked(parametersFile, tlsSchema, '') : {}
}

/** The parameters of the system itself, as they are written. Undefined if there is no such file. */
export function ownParameters(layout: Pick<Layout, 'parametersFile'>): Readonly<Record<string, unknown>> | undefined {
  if (!pathExists(layout.parametersFile)) return undefined
  const { TLS: _tls, INSECURE: _insecure, ...parameters } = rawParameters(layout)
  return parameters
}

/** Whether setup has completed in this directory. */
export function isSetUp({ parametersFile }: Layout): boolean {
  return pathExists(parametersFile)
}

/** Lists the servers configured in this directory in numeric order, excluding removed ones. */
export function serversHere(layout: Layout, system: DeployedSystem): readonly NodeId[] {
  return system.membership.serversHere(layout, system)
}

export function clientsHere(layout: Layout, system: DeployedSystem): readonly ClientConfiguration[] {
  return namesHere(layout).clients.map((id) => readClient(layout, system, id))
}

export function namesHere({ configuration }: Layout): Readonly<Record<'servers' | 'clients', readonly NodeId[]>> {
  const names = (pathExists(configuration) ? readdirSync(configuration) : [])
    .filter((file) => file.endsWith('.json') && file !== 'params.json')
    .map((file) => file.slice(0, -'.json'.length))
    .sort(new Intl.Collator('en', { numeric: true }).compare)
  const isServer = (id: NodeId): boolean => {
    const parsed = readJson(join(configuration, `${id}.json`))
    return typeof parsed === 'object' && parsed !== null && 'listen' in parsed
  }
  return { servers: names.filter(isServer), clients: names.filter((id) => !isServer(id)) }
}

export function readNodeFile<File extends { readonly system: string; readonly node: NodeId }>(
  layout: Layout,
  system: DeployedSystem,
  id: NodeId,
  schema: Schema<File>,
  kind: string,
): File {
  const path = NODE_NAME.test(id) ? configurationFile(layout, id) : undefined
  if (path === undefined || !pathExists(path)) {
    throw new UsageError(
      'no-such-node',
      isSetUp(layout)
        ? `There is no ${kind} ${id} in ${layout.configuration}.`
        : `${layout.directory} is not set up: run petrel setup ${system.name} --directory ${layout.directory} first, or name your cluster's --directory.`,
    )
  }
  checkNodeKind(path, id, kind)
  const file = readChecked(path, schema, system.name)
  if (file.system !== system.name) {
    throw new UsageError('other-system', `${path} belongs to the system ${file.system}, not ${system.name}.`)
  }
  if (file.node !== id) {
    throw new UsageError('other-node', `${path} is the configuration of ${file.node}: its "node" must be ${id}.`)
  }
  return file
}

/** Throws if a client's file is used for a server, or vice versa. Only a server's file has `listen`. */
function checkNodeKind(path: string, id: NodeId, kind: string): void {
  const file = readJson(path)
  if (typeof file !== 'object' || file === null || 'listen' in file === (kind !== 'client')) return
  const has =
    kind === 'client'
      ? 'has a "listen" field, so it configures a server'
      : 'has no "listen" field, so it configures a client'
  throw new UsageError('other-kind', `${id} is not a ${kind}: ${path} ${has}.`)
}

export function readChecked<Value>(path: string, schema: Schema<Value>, system: string): Value {
  if (!pathExists(path)) {
    throw new UsageError('no-configuration', `${path} is missing. Run petrel setup ${system} to create it.`)
  }
  const parsed = schema.safeParse(readJson(path))
  if (parsed.success) return parsed.data
  throw new UsageError('bad-configuration', `${path}: ${schemaWords(parsed.error)}. Correct the file.`)
}

function readJson(path: string): unknown {
  const text = readText(path, MOST_CONFIGURATION_BYTES)
  try {
    return JSON.parse(text)
  } catch (error) {
    const { message } = error as Error
    const [, position] = /position (\d+)/.exec(message) ?? []
    const line = text.slice(0, position === undefined ? text.length : Number(position)).split('\n').length
    throw new UsageError('bad-configuration', `${path}, line ${line}: invalid JSON (${message}).`)
  }
}

export function serversWithData({ data }: Pick<Layout, 'data'>): readonly NodeId[] {
  if (!pathExists(data)) return []
  return readdirSync(data, { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? [one.name] : []))
}
