import {
  ALL_ASPECTS,
  type AlwaysProperty,
  type AnyGate,
  type ClusterView,
  type NodeView,
  type Property,
  type SometimesProperty,
} from '../../checks/property.ts'
import { isPromise } from '../../sim/machine/promise.ts'
import { noAnswer, sentenceOf, thrownBy, type Wrong } from './asked.ts'

/** The state of a gate during one run. */
interface Gateway {
  readonly gate: AnyGate
  /** The enclosing gate. */
  readonly within: Gateway | undefined
  readonly memory: unknown
  /** A bit mask of the aspects for which it opened after the current event. */
  opened: number
}

/**
 * A property and its memory for one run. These objects are read after every event, so they must share one V8 hidden
 * class. That is why they copy the property's fields and are all created by one literal, without spreading.
 */
interface Watched<Kind extends AlwaysProperty | SometimesProperty> {
  readonly name: string
  readonly check: Kind['check']
  readonly aspects: number
  readonly memory: unknown
  /** How often a `sometimes` property was seen. */
  times: number
}

/** Consecutive properties with the same gate, so that one test can skip them all. */
interface Group<Kind extends AlwaysProperty | SometimesProperty> {
  readonly gateway: Gateway | undefined
  readonly members: Watched<Kind>[]
  /** Caches the members to evaluate for each mask of open aspects. */
  readonly concerned: Map<number, readonly Watched<Kind>[]>
}

interface PropertyGroups {
  readonly invariants: readonly Group<AlwaysProperty>[]
  readonly sightings: readonly Group<SometimesProperty>[]
}

/** Evaluates the `always` and `sometimes` properties after each event, skipping those whose gate is closed. */
export class Watch {
  private readonly view: ClusterView
  /** Enclosing gates come before the gates inside them. */
  private readonly gateways: readonly Gateway[]
  /** All gates from this index onwards are nested. */
  private readonly outerUpTo: number
  private readonly all: PropertyGroups
  /** The properties without a gate. After most events, only these need evaluating. */
  private readonly ungated: PropertyGroups
  /** The name of the property being evaluated, in case it throws. */
  private evaluating = ''

  constructor(properties: readonly Property[], view: ClusterView) {
    this.view = view
    const gateways = new Map<AnyGate, Gateway>()
    this.all = {
      invariants: grouped(
        properties.filter((property) => property.kind === 'always'),
        gateways,
      ),
      sightings: grouped(
        properties.filter((property) => property.kind === 'sometimes'),
        gateways,
      ),
    }
    this.ungated = {
      invariants: this.all.invariants.filter(({ gateway }) => gateway === undefined),
      sightings: this.all.sightings.filter(({ gateway }) => gateway === undefined),
    }
    this.gateways = [...gateways.values()]
    this.outerUpTo = this.gateways.map(({ within }) => within).lastIndexOf(undefined) + 1
  }

  /** Evaluates the properties after an event on `changed`. Returns the first invariant that fails. */
  look(changed: NodeView): Wrong | undefined {
    this.evaluating = 'a gate'
    try {
      const { invariants, sightings } = this.anyOpens(changed) ? this.all : this.ungated
      const wrong = this.firstBroken(invariants, changed)
      if (wrong === undefined && sightings.length > 0) this.count(sightings, changed)
      return wrong
    } catch (error) {
      return thrownBy(this.evaluating, error)
    }
  }

  /** False for the name under which a gate that has thrown is reported. */
  has(name: string): boolean {
    const groups = [...this.all.invariants, ...this.all.sightings]
    return groups.some(({ members }) => members.some((member) => member.name === name))
  }

  /** Stops evaluating the properties of this name. */
  drop(name: string): void {
    for (const { members, concerned } of [...this.all.invariants, ...this.all.sightings]) {
      for (let place = members.length - 1; place >= 0; place--)
        if (members[place]!.name === name) members.splice(place, 1)
      concerned.clear()
    }
  }

  /** Evaluates the remaining invariants for the event of the last `look`, which has stopped at a dropped one. */
  lookAgain(changed: NodeView): Wrong | undefined {
    try {
      return this.firstBroken(this.all.invariants, changed)
    } catch (error) {
      return thrownBy(this.evaluating, error)
    }
  }

  private firstBroken(groups: PropertyGroups['invariants'], changed: NodeView): Wrong | undefined {
    for (let group = 0; group < groups.length; group++) {
      const members = concernedOf(groups[group]!)
      for (let place = 0; place < members.length; place++) {
        const { name, check, memory } = members[place]!
        this.evaluating = name
        const wrong = check(this.view, memory, changed)
        if (wrong !== undefined) return { property: name, wrong: sentenceOf(name, wrong) }
      }
    }
    return undefined
  }

  private count(groups: PropertyGroups['sightings'], changed: NodeView): void {
    for (let group = 0; group < groups.length; group++) {
      const members = concernedOf(groups[group]!)
      for (let place = 0; place < members.length; place++) {
        const sighting = members[place]!
        this.evaluating = sighting.name
        const seen: unknown = sighting.check(this.view, sighting.memory, changed)
        if (seen === false) continue
        if (isPromise(seen)) throw noAnswer(sighting.name, seen, 'true or false')
        if (seen) sighting.times++
      }
    }
  }

  /** How often each `sometimes` property has held. Those that never did are omitted. */
  get seen(): Record<string, number> {
    const seen = this.all.sightings.flatMap(({ members }) => members).filter(({ times }) => times > 0)
    return Object.fromEntries(seen.map(({ name, times }) => [name, times]))
  }

  private anyOpens(changed: NodeView): boolean {
    let any = false
    for (let place = 0; place < this.gateways.length; place++) {
      if (!any && place >= this.outerUpTo) break
      const gateway = this.gateways[place]!
      const { gate, within, memory } = gateway
      const opened = within?.opened !== 0 && gate.opens(memory, changed, this.view)
      gateway.opened = typeof opened === 'number' ? opened | 0 : opened ? ALL_ASPECTS : 0
      any ||= gateway.opened !== 0
    }
    return any
  }
}

const NONE: readonly never[] = []

/** The members of a group that must be evaluated after this event. */
function concernedOf<Kind extends AlwaysProperty | SometimesProperty>(group: Group<Kind>): readonly Watched<Kind>[] {
  if (group.gateway === undefined) return group.members
  const { opened } = group.gateway
  return opened === 0 ? NONE : (group.concerned.get(opened) ?? pickConcerned(group, opened))
}

function pickConcerned<Kind extends AlwaysProperty | SometimesProperty>(
  { members, concerned }: Group<Kind>,
  opened: number,
): readonly Watched<Kind>[] {
  const picked = members.filter(({ aspects }) => (aspects & opened) !== 0)
  if (concerned.size < MAX_CACHED_MASKS) concerned.set(opened, picked)
  return picked
}

/** Bounds the cache, because a gate with many aspects can produce very many masks. */
const MAX_CACHED_MASKS = 256

function grouped<Kind extends AlwaysProperty | SometimesProperty>(
  properties: readonly Kind[],
  gateways: Map<AnyGate, Gateway>,
): readonly Group<Kind>[] {
  const groups: Group<Kind>[] = []
  for (const property of properties) {
    const gateway = property.gate === undefined ? undefined : gatewayOf(gateways, property.gate)
    const { name, check, aspects = ALL_ASPECTS } = property
    const last = groups.at(-1)
    if (last === undefined || last.gateway !== gateway) groups.push({ gateway, members: [], concerned: new Map() })
    groups.at(-1)!.members.push({ name, check, aspects, memory: property.memory(), times: 0 })
  }
  return groups
}

/** Returns the gate's state, creating it if necessary. */
function gatewayOf(gateways: Map<AnyGate, Gateway>, gate: AnyGate): Gateway {
  const known = gateways.get(gate)
  if (known !== undefined) return known
  const within = gate.within === undefined ? undefined : gatewayOf(gateways, gate.within)
  const gateway = { gate, within, memory: gate.memory(), opened: 0 }
  gateways.set(gate, gateway)
  return gateway
}
