/** Decides the parameters, the nodes and the addresses of a cluster, before anything is written. */
import { listNodes } from '../../../nodes/system/system-node.ts'
import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import { schemaWords } from '../../../sim/validation/schema-words.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { ownParameters } from '../configuration.ts'
import type { Layout } from '../layout.ts'
import type { Addresses } from '../system/options.ts'
import type { DeployedSystem } from '../system/system.ts'
import { planAddresses, readAddresses } from './plan-addresses.ts'
import { unknownName } from '../../../runner/terminal/suggest.ts'
import { checkedUrl } from '../../../runtime/http/outside-service.ts'

export interface ClusterWishes {
  /** The number of nodes of the first role. */
  readonly servers?: number | undefined
  readonly hosts?: readonly string[] | undefined
  readonly basePort?: number | undefined
  readonly addressesFile?: string | undefined
  readonly parametersFile?: string | undefined
  /** The parameters of the backup that is restored. */
  readonly restoredParameters?: Readonly<Record<string, unknown>> | undefined
  /** How many more ports must be free after those of the cluster. */
  readonly sparePorts?: number
}

export interface ClusterPlan {
  readonly addresses: Addresses
  /** The parameters that replace those in the directory, or those of the definition. */
  readonly parameters: Readonly<Record<string, unknown>> | undefined
}

export async function planCluster(layout: Layout, system: DeployedSystem, wishes: ClusterWishes): Promise<ClusterPlan> {
  const { servers, hosts = ['127.0.0.1'], basePort, addressesFile, parametersFile, sparePorts = 0 } = wishes
  const { definition, countParameter, membership } = system
  const listed = addressesFile === undefined ? undefined : readAddresses(addressesFile)
  const count = servers ?? (listed && Object.keys(listed).length)
  const ofFile = parametersFile === undefined ? undefined : readParametersFile(parametersFile)
  const ofCount = countParameter === undefined || count === undefined ? undefined : { [countParameter]: count }
  const given = (ofFile ?? ofCount) && { ...ofFile, ...ofCount }
  const kept = wishes.restoredParameters ?? ownParameters(layout)
  const parameters = parseParameters(system, { ...definition.defaultParameters, ...(given ?? kept) }, parametersFile)
  if (ofFile !== undefined) refuseUnknownNames(system, ofFile, parameters, parametersFile!)
  for (const [name, outside] of Object.entries(definition.outside ?? {})) checkedUrl(name, outside(parameters).url)
  if (listed !== undefined) return { addresses: listed, parameters: given }

  const ids = Object.values(listNodes(definition, parameters, ofCount === undefined ? servers : undefined)).flat()
  const furtherPorts = membership.countFurtherPorts?.(system, parameters, ids) ?? 0
  const planned = await planAddresses({ servers: ids.length, hosts, basePort, sparePorts: sparePorts + furtherPorts })
  const places: readonly Address[] = Object.values(planned)
  return {
    addresses: Object.fromEntries(ids.map((id, index): [NodeId, Address] => [id, places[index]!])),
    parameters: given,
  }
}

/** A schema that is not strict drops a misspelt name, and the default would apply. */
function refuseUnknownNames({ definition }: DeployedSystem, given: object, parsed: unknown, file: string): void {
  const { shape } = definition.parameters as { readonly shape?: object }
  if (shape === undefined) return
  const known = Object.keys({ ...shape, ...(parsed as object) })
  const unknown = Object.keys(given).find((name) => !known.includes(name))
  if (unknown !== undefined)
    unknownName('parameter', unknown, known, { owner: definition.name, hint: `Correct ${file}.` })
}

function readParametersFile(file: string): Readonly<Record<string, unknown>> {
  const parameters = ownParameters({ parametersFile: file })
  if (parameters === undefined) throw new UsageError('no-such-file', `--parameters ${file}: there is no such file.`)
  return parameters
}

/** @param file the file of `--parameters` */
export function parseParameters({ name, definition }: DeployedSystem, written: object, file?: string): unknown {
  const parsed = definition.parameters.safeParse(written)
  if (parsed.success) return parsed.data
  const advice =
    file === undefined ? 'Give them as JSON with --parameters FILE, or correct params.json' : `Correct ${file}`
  throw new UsageError(
    'bad-configuration',
    `The parameters of ${name} are invalid: ${schemaWords(parsed.error)}. ${advice}.`,
  )
}
