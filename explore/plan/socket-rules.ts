/** Decides which runs enforce the socket rules, and which decode their messages. */
import { describeRefusal, type Refusal } from '../../sim/delivery/refusals.ts'
import { hashPlain } from '../../sim/encoding/hash.ts'
import { World } from '../../sim/world.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'
import { planOperations, topologyOf } from '../scenario/topology.ts'
import { programsOf } from './programs.ts'
import { deploymentOf } from './world-options.ts'

/**
 * One seed in this many decodes its messages, which makes its run a few times slower. Tokens of version 7 depend on this
 * number.
 */
const DECODES_EVERY = 20
/** The seeds of the runs without faults. They are fixed, so that all workers and shards decide alike. */
const PROBED_SEEDS = [1, 2, 3, 4, 5, 6, 7, 8]
/** No further seed is probed after this many events. A small protocol has about 2,000 in a whole run. */
const MAX_PROBED_EVENTS = 50_000

/** Why a scenario could not run on sockets even without faults. */
export interface Unfitness {
  readonly seed: number
  /** Undefined if no message is refused, but the run differs when its messages are decoded. */
  readonly refusal: Refusal | undefined
}

const onlyMachines = new WeakMap<Scenario, boolean>()
const probed = new WeakMap<Scenario, Map<string, Unfitness | undefined>>()

/** Adds the decision to the settings of a run, unless they have it. */
export function withSocketRules(scenario: Scenario, settings: Settings): Settings {
  if (settings.socketRules !== undefined) return settings
  const areOn = scenario.real?.socketRules ?? (hasOnlyMachines(scenario) && !findUnfitness(scenario, settings))
  return areOn ? { ...settings, socketRules: true } : settings
}

export function decodesMessages({ seed, settings }: RunPlan): boolean {
  return settings.socketRules === true && seed % DECODES_EVERY === 1
}

/** Looks for a broken rule in a few runs without faults, unless the scenario has decided for itself. */
export function findUnfitness(scenario: Scenario, settings: Settings): Unfitness | undefined {
  if (scenario.real?.socketRules !== undefined || !hasOnlyMachines(scenario)) return undefined
  const bySettings = probed.get(scenario) ?? new Map<string, Unfitness | undefined>()
  probed.set(scenario, bySettings)
  const key = JSON.stringify(settings)
  if (!bySettings.has(key)) bySettings.set(key, probe(scenario, settings))
  return bySettings.get(key)
}

export function describeUnfitness({ seed, refusal }: Unfitness): string {
  const problem =
    refusal === undefined
      ? 'On sockets, the machines would behave differently, because a decoded message is a copy with sorted fields'
      : describeRefusal(refusal)
  return (
    `${problem} (seed 0x${seed.toString(16)}). That happens without faults, so the socket rules are off. ` +
    'Set real: { socketRules: true } to enforce them, or false if the scenario is meant only for simulation.'
  )
}

/** Programs bring their own sockets, and a catch-all protocol is not meant for the runtime. */
function hasOnlyMachines(scenario: Scenario): boolean {
  const { search, asyncNodes, scripted, defaults } = scenario
  if (search !== undefined || asyncNodes !== undefined || scripted === true) return false
  let answer = onlyMachines.get(scenario)
  answer ??= programsOf(scenario, 1, defaults).length === 0 && !('*' in topologyOf(scenario, 1, defaults, []).protocol)
  onlyMachines.set(scenario, answer)
  return answer
}

function probe(scenario: Scenario, settings: Settings): Unfitness | undefined {
  let events = 0
  for (const seed of PROBED_SEEDS) {
    const plain = runWithoutFaults(scenario, settings, seed, false)
    const refusal = plain.delivery.refusals.found.find(({ rule }) => rule !== 'unchecked address')
    if (refusal !== undefined) return { seed, refusal }
    const decoded = runWithoutFaults(scenario, settings, seed, true)
    if (outcomeOf(decoded) !== outcomeOf(plain)) return { seed, refusal: undefined }
    events += plain.hash.events
    if (events >= MAX_PROBED_EVENTS) break
  }
  return undefined
}

function runWithoutFaults(scenario: Scenario, settings: Settings, seed: number, wire: boolean): World {
  const topology = topologyOf(scenario, seed, settings, planOperations(scenario, seed, settings))
  const { protocol, nodes } = topology
  const network = { ...scenario.network, loss: 0, duplication: 0 }
  const world = new World({ seed, protocol, nodes, network, wire, deployment: deploymentOf(scenario, topology) })
  world.delivery.refusals.checksContents = !wire
  world.run(settings.durationMs, () => world.findings.length > 0 || topology.limitExceeded?.(world.nowMs) !== undefined)
  return world
}

/** A hash of all that a property could judge at the end of a run. */
function outcomeOf({ hash, history, nodes, findings }: World): number {
  const outputs = history.operations.map(({ outcome, output }) => [outcome, output])
  return hashPlain([hash.hex, findings.length, outputs, nodes.map(({ state }) => hashState(state))], 0)
}

/** A state with a cycle has no hash, so only its effects are compared. */
function hashState(state: unknown): number {
  try {
    return hashPlain(state as object, 0)
  } catch (error) {
    if (error instanceof RangeError) return 0
    throw error
  }
}
