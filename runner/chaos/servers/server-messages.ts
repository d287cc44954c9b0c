import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import type { Settings } from '../../../explore/scenario/scenario.ts'
import type { StrategyName } from '../../../explore/strategies/names.ts'
import type { FaultKind } from '../../../sim/faults/faults.ts'
import type { RabbitMqNode } from '../rabbitmq/borrowed-broker.ts'
import type { Declared } from '../rabbitmq/own-names.ts'
import type { ActiveFault } from './injected-link-faults.ts'

/** The JSON argument of a server process. It names the code to preload before a node is assigned. */
export interface LoadedCode {
  readonly scenario: string
  readonly config?: string | undefined
}

/** Assigns a node to a server process, which derives everything else from the scenario, as the simulator does. */
export interface ServerRequest {
  readonly seed: number
  readonly settings: Settings
  readonly nemesis?: readonly FaultKind[] | undefined
  readonly strategy: StrategyName
  readonly self: NodeId
  readonly peers: Readonly<Record<NodeId, Address>>
  readonly dataDirectory: string
  /** The number of this start, from 1. */
  readonly incarnation: number
  /** Whether to run the new code of a rolling upgrade. */
  readonly upgraded: boolean
  /** The folder to record it in. */
  readonly record?: string | undefined
  /** The trace notes to report, because they trigger faults. */
  readonly notes: readonly string[]
  /** An external RabbitMQ that replaces the scenario's broker node. */
  readonly broker?: RabbitMqNode | undefined
}

/** Commands to a server process, sent over its private IPC channel. */
export type ServerCommand =
  /** Always the first command. */
  | { readonly kind: 'begin'; readonly request: ServerRequest }
  | { readonly kind: 'faults'; readonly active: readonly ActiveFault[]; readonly halted: readonly number[] }
  | { readonly kind: 'reset'; readonly peers: readonly NodeId[] }
  | { readonly kind: 'show' }

/** Messages from a server process. */
export type ServerNews =
  /** Always the first message. */
  | { readonly kind: 'loaded' }
  | { readonly kind: 'up' }
  | { readonly kind: 'note'; readonly event: string }
  /** A periodic report of the event count. `lateMs` is how long the host delayed the report. */
  | { readonly kind: 'events'; readonly count: number; readonly lateMs: number }
  /** The reply to `show`: the machine's state, V8-serialized and in base64. */
  | { readonly kind: 'state'; readonly bytes: string }
  | {
      readonly kind: 'ended'
      readonly how: 'exit' | 'stopped' | 'killed' | 'failed'
      readonly reason: string
      /** The name of the error, if any. */
      readonly error: string | null
      /** Whether the disk failed without an injected fault. */
      readonly diskFailed: boolean
    }
  /** Recording has stopped because of an error. */
  | { readonly kind: 'unrecorded'; readonly sentence: string }
  | { readonly kind: 'refused'; readonly reason: string }
  /** The node is about to declare these on RabbitMQ. */
  | { readonly kind: 'declared'; readonly declared: Declared }
