import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import type { Settings } from '../../../explore/scenario/scenario.ts'
import type { StrategyName } from '../../../explore/strategies/names.ts'
import type { FaultKind } from '../../../sim/faults/faults.ts'
import type { RabbitMqNode } from '../rabbitmq/borrowed-broker.ts'
import type { Declared } from '../rabbitmq/own-names.ts'
import type { ActiveFault } from './injected-link-faults.ts'

/** What the process of a server is started with, as JSON: the code that it loads, before it knows what it is to be. */
export interface LoadedCode {
  readonly scenario: string
  readonly config?: string | undefined
}

/** What one server is: all else it makes from this and its scenario, as the simulator does. */
export interface ServerRequest {
  readonly seed: number
  readonly settings: Settings
  readonly nemesis?: readonly FaultKind[] | undefined
  readonly strategy: StrategyName
  readonly self: NodeId
  readonly peers: Readonly<Record<NodeId, Address>>
  readonly dataDirectory: string
  /** Counts its starts. */
  readonly incarnation: number
  /** It runs the other code of a rolling upgrade. */
  readonly upgraded: boolean
  /** The folder to record it in. */
  readonly record?: string | undefined
  /** Notes that faults wait for. */
  readonly notes: readonly string[]
  /** A RabbitMQ that plays a node of the scenario. */
  readonly broker?: RabbitMqNode | undefined
}

/** What a server's process is told, over a channel that it has inherited and nobody else can open. */
export type ServerCommand =
  /** Comes first. */
  | { readonly kind: 'begin'; readonly request: ServerRequest }
  | { readonly kind: 'faults'; readonly active: readonly ActiveFault[]; readonly halted: readonly number[] }
  | { readonly kind: 'reset'; readonly peers: readonly NodeId[] }
  | { readonly kind: 'show' }

/** What it tells. */
export type ServerNews =
  /** Comes first. */
  | { readonly kind: 'loaded' }
  | { readonly kind: 'up' }
  | { readonly kind: 'note'; readonly event: string }
  /** Events that it has handled so far, and how much later than it should this comes: a busy computer left it out. */
  | { readonly kind: 'events'; readonly count: number; readonly lateMs: number }
  /** What its machine has come to, when it is asked: serialised by the engine, in base64. */
  | { readonly kind: 'state'; readonly bytes: string }
  | {
      readonly kind: 'ended'
      readonly how: 'exit' | 'stopped' | 'killed' | 'failed'
      readonly reason: string
      /** The name of the error, where there was one. */
      readonly error: string | null
      /** Its disk failed, and nobody had told it to. */
      readonly diskFailed: boolean
    }
  /** It is not recorded any more. */
  | { readonly kind: 'unrecorded'; readonly sentence: string }
  | { readonly kind: 'refused'; readonly reason: string }
  /** It is about to declare these at the RabbitMQ. */
  | { readonly kind: 'declared'; readonly declared: Declared }
