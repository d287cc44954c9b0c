/** Sorts the steps of a run without faults into kinds. */
import type { StepKind } from '../../explore/scenario/survey.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { Step } from '../../sim/traffic/step.ts'
import type { TrafficObserver } from '../../sim/traffic/traffic.ts'
import type { World } from '../../sim/world.ts'
import { describeKind, type NamedKind } from './kind-names.ts'

type Action = StepKind['actions'][number]

interface Sighting {
  readonly step: Step
  readonly atMs: Millis
  readonly carrier: StepKind['carrier']
  /** The action that began last before it. */
  readonly action: (Action & { readonly atMs: Millis }) | undefined
  /** The same among the actions of its client. */
  readonly ownAction: Sighting['action']
}

/** More names than this at one site are data, such as random ids, and not kinds of message. */
export const MAX_NAMES_PER_SITE = 8
/** More sites than this for one name would spread the faults thinly over one helper's callers. */
const MAX_SITES_PER_NAME = 4
/** After the actions, only the first round of a step is aimed at, since a later one costs a longer run. */
const ROUND_MS = 200
/** A kind that a node takes only once or twice belongs to its start, unless its own actions always came first. */
const MAX_STEPS_AT_START = 2
/** A poll repeats itself, so its later steps add nothing. */
const MAX_SIGHTINGS = 20_000

export class StepSurvey implements TrafficObserver {
  private readonly world: World
  private readonly sightings: Sighting[] = []
  private readonly seen = new Set<string>()
  private action: Sighting['action']
  private readonly actionsByNode = new Map<string, Sighting['action']>()

  constructor(world: World) {
    this.world = world
    world.traffic!.observers.push(this)
  }

  stepped(step: Step): void {
    const atMs = this.world.nowMs
    if (step.type === 'action') this.action = { role: step.node.role, action: step.name, atMs }
    if (step.type === 'action') this.actionsByNode.set(step.node.id, this.action)
    const key = keyOf(aimOf(step))
    if (this.sightings.length >= MAX_SIGHTINGS && this.seen.has(key)) return
    this.seen.add(key)
    const ownAction = this.actionsByNode.get((step.conversation?.client.node ?? step.node).id)
    this.sightings.push({ step, atMs, carrier: carrierOf(step), action: this.action, ownAction })
  }

  /** `faultPhaseMs` is how long the nodes count as active if they have no actions. */
  listKinds(faultPhaseMs: Millis): readonly NamedKind[] {
    const aims = this.sightings.map(({ step }) => aimOf(step))
    const fewNames = dropIfVaried(aims, 'name', MAX_NAMES_PER_SITE)
    const kinds = dropIfVaried(fewNames, 'site', MAX_SITES_PER_NAME)
    const groups = groupsOf(kinds.keys(), (index) => keyOf(kinds[index]!))
    const activeMs = this.action?.atMs ?? faultPhaseMs
    const named = groups.map((indices) => {
      const sightings = indices.map((index) => this.sightings[index]!)
      return summarise(kinds[indices[0]!]!, sightings, activeMs)
    })
    return named.map((kind) => withoutNeedlessSite(kind, named))
  }
}

export function aimOf({ type, name, site, node, peer }: Step): StepKind['aim'] {
  return {
    type,
    name,
    role: node.role,
    ...(peer !== undefined && { peerRole: peer.role }),
    ...(site?.number !== undefined && { site: site.number }),
  }
}

/** Finding the site of a step is slow, so an aim has one only if it must tell two kinds apart. */
function withoutNeedlessSite(kind: NamedKind, all: readonly NamedKind[]): NamedKind {
  const { site: _site, ...aim } = kind.aim
  const alike = all.filter((other) => matchesApartFromSite(aim, other.aim) || matchesApartFromSite(other.aim, aim))
  return alike.length > 1 ? kind : { ...kind, aim }
}

function matchesApartFromSite(general: StepKind['aim'], { type, role, peerRole, name }: StepKind['aim']): boolean {
  const isSameLink = general.role === role && general.peerRole === peerRole
  return general.type === type && isSameLink && (general.name === undefined || general.name === name)
}

export function carrierOf({ conversation }: Step): StepKind['carrier'] {
  if (conversation === undefined) return undefined
  if (!conversation.isExposed) return 'mesh'
  const { phase } = conversation
  return phase === 'websocket' || phase === 'stream' ? 'socket' : phase === 'other protocol' ? 'other' : 'http'
}

function keyOf({ type, role, peerRole, name, site }: Partial<StepKind['aim']>): string {
  return JSON.stringify([type, role, peerRole, name, site])
}

/** Removes a field from the aims that differ only in it, if it has too many values among them. */
function dropIfVaried(
  aims: readonly StepKind['aim'][],
  field: 'name' | 'site',
  maxValues: number,
): readonly StepKind['aim'][] {
  const without = ({ [field]: _dropped, ...rest }: StepKind['aim']): StepKind['aim'] => rest as StepKind['aim']
  // The names of requests have lost their ids, and those of actions are the user's own.
  const candidates = aims.filter(({ type }) => field === 'site' || type === 'message' || type === 'datagram')
  const groups = groupsOf(candidates, (aim) => keyOf(without(aim)))
  const varied = new Set(groups.filter((group) => new Set(group.map((aim) => aim[field])).size > maxValues).flat())
  return aims.map((aim) => (varied.has(aim) ? without(aim) : aim))
}

function summarise(aim: StepKind['aim'], all: readonly Sighting[], activeMs: Millis): NamedKind {
  const firstLateMs = all.find(({ atMs }) => atMs > activeMs)?.atMs ?? activeMs
  const sightings = all.filter(({ atMs }) => atMs <= firstLateMs + ROUND_MS)
  const { step, carrier } = sightings[0]!
  const timesMs = sightings.map(({ atMs }) => atMs)
  const recurs = all.length > MAX_STEPS_AT_START * new Set(all.map((one) => one.step.node)).size
  const isOfOwnAction = aim.type !== 'connect' && sightings.every(({ ownAction }) => ownAction !== undefined)
  const actions = groupsOf(
    sightings.flatMap(({ action, ownAction }) => (isOfOwnAction ? ownAction : recurs ? action : undefined) ?? []),
    ({ role, action }) => JSON.stringify([role, action]),
  ).map(([first]) => ({ role: first!.role, action: first!.action }))
  const lagsMs = sightings.map(({ atMs, action, ownAction }, index) =>
    Math.max(
      atMs - ((isOfOwnAction ? ownAction : action)?.atMs ?? atMs),
      recurs ? atMs - (timesMs[index - 1] ?? 0) : 0,
    ),
  )
  const isFromClient = step.conversation === undefined || step.conversation.client.node === step.node
  const lagMs = Math.ceil(lagsMs.reduce((max, ms) => Math.max(max, ms), 0))
  const pairs = groupsOf(all, (one) => JSON.stringify([one.step.node.id, one.step.peer?.id]))
  const isOfStart = pairs.length === all.length && !isOfOwnAction
  const fanOut = measureFanOut(sightings)
  const label = describeKind(aim, step.site)
  return { aim, carrier, isFromClient, timesMs, actions, lagMs, label, isOfStart, ...(fanOut > 1 && { fanOut }) }
}

/** The most peers to which one node has sent at one instant. */
function measureFanOut(sightings: readonly Sighting[]): number {
  const turns = groupsOf(sightings, ({ step, atMs }) => JSON.stringify([step.node.id, atMs]))
  return turns.reduce((most, turn) => Math.max(most, new Set(turn.map(({ step }) => step.peer)).size), 0)
}

function groupsOf<Item>(items: Iterable<Item>, toKey: (item: Item) => string): readonly (readonly Item[])[] {
  return [...Map.groupBy(items, toKey).values()]
}
