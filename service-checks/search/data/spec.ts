import type { ArgumentEdit } from '../../results/operation-results.ts'
import type { OperationsSetup } from '../types.ts'
import type { RouteTableUse } from './table-use.ts'

type Options = Required<OperationsSetup<unknown>>

/** One request of an operation. An operation has several if it has alternative or derived arguments. */
export interface Operation {
  /** The name that the test gave to the operation, which all its requests share. */
  readonly name: string
  /** Makes the request. Undefined if the executor sends the request itself. */
  readonly run?: (context: unknown) => unknown
  /** Set for a refusal that writes. That status counts as its success, and it gets races but no faults. */
  readonly expectedStatus?: number | undefined
  readonly isRead: boolean
  readonly isRetryable: boolean
  readonly isOrderFree: boolean
  readonly derivesArguments: boolean
  /** Set if Petrel derives this request from the one that `run` sends. */
  readonly edit?: ArgumentEdit | undefined
}

/** All that the search knows about a service. Starting and calling it is left to the executor. */
export interface ServiceTraits {
  /** The data of an `opaque` service cannot be read. */
  readonly kind: 'program' | 'store' | 'read replica' | 'opaque'
  readonly replicas?: number | undefined
  /** False if the service must not be killed. */
  readonly faults?: boolean | undefined
}

/** The options that decide how states are compared. */
export type Rules = Pick<Options, 'ignore' | 'strict' | 'atLeastOnce' | 'failureStates' | 'compensations'>

/** Validated options, with their defaults. */
export interface Spec
  extends
    Rules,
    Pick<OperationsSetup<unknown>, 'setup' | 'observe' | 'outcome' | 'failOn'>,
    Pick<Options, 'fakes' | 'known' | 'idempotencyKeys' | 'prune'> {
  readonly services: Readonly<Record<string, ServiceTraits>>
  /** By the label that trials use. The first request of an operation has the operation's name as its label. */
  readonly operations: Readonly<Record<string, Operation>>
  readonly settleMs: number
  /** True if an entry of `known` covers the whole tables that it names, because another state may show other columns. */
  readonly acceptsByTable?: boolean
  /** What the application's other requests do. With `'later'`, the caller reviews each warning once it knows that. */
  readonly tableUses?: readonly RouteTableUse[] | 'later' | undefined
  /** Limits the plan, because other checks cover the rest: the labels to try on their own, and the pairs to race. */
  readonly scope?: {
    readonly alone: readonly string[]
    readonly pairs: readonly (readonly [string, string])[]
    /** Those of the pairs that are one request from two users, which a shared variable can mix up at any step. */
    readonly pairsOfUsers?: readonly (readonly [string, string])[] | undefined
  }
}

/** The requests that Petrel has derived, by label. */
export type Derivations = Readonly<Record<string, { readonly from: string; readonly edit: ArgumentEdit }>>

export function withDerivations(spec: Spec, derivations: Derivations = {}): Spec {
  const derived = Object.entries(derivations).flatMap(([label, { from, edit }]) => {
    const original = spec.operations[from]
    return original === undefined ? [] : [[label, { ...original, edit, isOrderFree: false }] as const]
  })
  return { ...spec, operations: { ...spec.operations, ...Object.fromEntries(derived) } }
}

/** Whether a service is a Node.js program, rather than a database or another provider. */
export function isProgram({ services }: Pick<Spec, 'services'>, service: string): boolean {
  return services[service]?.kind === 'program'
}

export function isReadReplica({ services }: Pick<Spec, 'services'>, service: string): boolean {
  return services[service]?.kind === 'read replica'
}
