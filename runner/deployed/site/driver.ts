/** All that differs between the deployed sweeps of two systems. */
import type { Property } from '../../../checks/property.ts'
import type { DeployedMoment } from '../../../explore/scenario/deployed.ts'
import type { FaultMenu, Scenario, ScenarioInput, Settings } from '../../../explore/scenario/scenario.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Actor } from './actor.ts'
import type { Files } from './files.ts'
import type { Preparation } from './preparation.ts'
import type { ProgramOptions } from './programs.ts'
import type { Site } from './site.ts'

export interface Driver {
  readonly defaults: Settings
  /** The operations of the clients, and the tasks of other actors. */
  readonly workload: Scenario['workload']
  readonly properties: (settings: Settings) => readonly Property[]
  /** The faults that the system says it tolerates. Default: all. */
  readonly faults?: FaultMenu
  /** Further moments that its actors announce. */
  readonly moments?: readonly DeployedMoment[]
  readonly deploy: (input: ScenarioInput) => Deployment
}

/** One run of a system. Its functions may share state. */
export interface Deployment {
  readonly options?: Omit<ProgramOptions, 'files'>
  /** The computers that can run `petrel`. */
  readonly hosts: readonly { readonly id: NodeId; readonly role: string }[]
  readonly preparation: Preparation
  /** Installs what the preparation has written, and starts the nodes. */
  readonly begin: (site: Site, files: Files) => void
  readonly actors: readonly ActorPlan[]
  /** Checks that the system has recovered, once the faults have ended and the actors have finished. */
  readonly audit: (actor: Actor) => Promise<void>
}

export interface ActorPlan {
  readonly id: NodeId
  readonly role: 'client' | 'operator' | 'outside'
  /** The host whose disk and power it shares. It is started again after a power loss there. */
  readonly host?: NodeId
  /** Resolves when it has done its part. A server that it has opened stays. */
  readonly run: (actor: Actor) => Promise<void>
}
