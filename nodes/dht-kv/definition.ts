/** The definition of `dht-kv`, from which its processes, its replays and its deployed runs are built. */
import type { AnyMachine } from '../../sim/machine/machine.ts'
import { DHT_KV_PROTOCOL, dhtKvOptions, type DhtParameters } from '../deployments/dht-kv.ts'
import type { RingNodeInput } from '../deployments/ring.ts'
import { dhtNode } from '../dht/node.ts'
import type { DhtOptions } from '../dht/state/dht.ts'
import { defineSystem } from '../system/define-system.ts'
import type { HttpPage } from '../system/http/routes-part.ts'
import type { NodePlan, System } from '../system/system.ts'
import { gauges, whyNotReady } from './health.ts'
import { defaultDhtParameters, dhtParametersSchema } from './parameters.ts'
import { dhtHttp, type NameAt, PAGE_PATH } from './routes.ts'

/** The ring adds a node's seeds and tokens to its plan. */
export type DhtKvPlan = NodePlan<DhtParameters> & RingNodeInput<DhtParameters>

export interface DhtKvVariant {
  /** Creates a node's machine. Replace it to plant bugs, or to shorten the times. */
  readonly create?: (options: DhtOptions, bug?: string) => AnyMachine
  /** Real nodes are named by their URLs. Default: any text is a name, as in simulation. */
  readonly nameAt?: NameAt
  /** What the host serves besides the API, which simulation does without. */
  readonly page?: HttpPage
}

export function defineDhtKv(variant: DhtKvVariant = {}): System<DhtParameters> {
  const { create = (options) => dhtNode(options), nameAt = (uri) => uri, page } = variant
  const pages = page === undefined ? {} : { [PAGE_PATH]: page }
  return defineSystem({
    name: 'dht-kv',
    about: 'a Dynamo-style key-value store with dynamic membership',
    protocol: DHT_KV_PROTOCOL,
    parameters: dhtParametersSchema,
    defaultParameters: defaultDhtParameters,
    roles: {
      server: {
        count: 3,
        machine: ({ plan, bug }) => create(dhtKvOptions(plan as DhtKvPlan), bug),
        http: ({ parameters }) => ({ ...dhtHttp(parameters, nameAt), pages }),
        whyNotReady,
        gauges,
      },
    },
  })
}
