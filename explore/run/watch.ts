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

/** A gate of this run. */
interface Gateway {
  readonly gate: AnyGate
  /** The one in front of it. */
  readonly within: Gateway | undefined
  readonly memory: unknown
  /** The aspects that it has opened for after this event, a bit each. */
  opened: number
}

/**
 * A property with what it remembers in this run.
 * Name and check are taken from the property: properties have many shapes, and these are read after every event. For
 * the same reason all are made in one place, and none by spreading another, which would give each a shape of its own.
 */
interface Watched<Kind extends AlwaysProperty | SometimesProperty> {
  readonly name: string
  readonly check: Kind['check']
  readonly aspects: number
  readonly memory: unknown
  /** How often a `sometimes` property was seen. */
  times: number
}

/** Properties that follow each other behind one gate: one glance passes over them all. */
interface Group<Kind extends AlwaysProperty | SometimesProperty> {
  readonly gateway: Gateway | undefined
  readonly members: Watched<Kind>[]
  /** By what the gate has opened for: the members whom that concerns. */
  readonly concerned: Map<number, readonly Watched<Kind>[]>
}

interface Asked {
  readonly invariants: readonly Group<AlwaysProperty>[]
  readonly sightings: readonly Group<SometimesProperty>[]
}

/** Asks the `always` and `sometimes` properties of a run after each of its events, those that need to be asked. */
export class Watch {
  private readonly view: ClusterView
  /** One that stands in front of another comes before it. */
  private readonly gateways: readonly Gateway[]
  /** From this place on all stand behind another. */
  private readonly outerUpTo: number
  private readonly all: Asked
  /** Those that have no gate: all that is left to ask after most events. */
  private readonly ungated: Asked
  /** The name of what is being asked. */
  private asking = ''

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

  /** An event may have changed a node. Gives the first invariant that does not hold, and what is wrong in a sentence. */
  look(changed: NodeView): Wrong | undefined {
    this.asking = 'a gate'
    try {
      const { invariants, sightings } = this.anyOpens(changed) ? this.all : this.ungated
      const wrong = this.firstBroken(invariants, changed)
      if (wrong === undefined && sightings.length > 0) this.count(sightings, changed)
      return wrong
    } catch (error) {
      return thrownBy(this.asking, error)
    }
  }

  private firstBroken(groups: Asked['invariants'], changed: NodeView): Wrong | undefined {
    for (let group = 0; group < groups.length; group++) {
      const members = concernedOf(groups[group]!)
      for (let place = 0; place < members.length; place++) {
        const { name, check, memory } = members[place]!
        this.asking = name
        const wrong = check(this.view, memory, changed)
        if (wrong !== undefined) return { property: name, wrong: sentenceOf(name, wrong) }
      }
    }
    return undefined
  }

  private count(groups: Asked['sightings'], changed: NodeView): void {
    for (let group = 0; group < groups.length; group++) {
      const members = concernedOf(groups[group]!)
      for (let place = 0; place < members.length; place++) {
        const sighting = members[place]!
        this.asking = sighting.name
        const seen: unknown = sighting.check(this.view, sighting.memory, changed)
        if (seen === false) continue
        if (isPromise(seen)) throw noAnswer(sighting.name, seen, 'true or false')
        if (seen) sighting.times++
      }
    }
  }

  /** How often each `sometimes` property was seen, of those that were. */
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

const NOBODY: readonly never[] = []

/** Those of a group that are to be asked after this event. */
function concernedOf<Kind extends AlwaysProperty | SometimesProperty>(group: Group<Kind>): readonly Watched<Kind>[] {
  if (group.gateway === undefined) return group.members
  const { opened } = group.gateway
  return opened === 0 ? NOBODY : (group.concerned.get(opened) ?? pickConcerned(group, opened))
}

function pickConcerned<Kind extends AlwaysProperty | SometimesProperty>(
  { members, concerned }: Group<Kind>,
  opened: number,
): readonly Watched<Kind>[] {
  const picked = members.filter(({ aspects }) => (aspects & opened) !== 0)
  if (concerned.size < MOST_REMEMBERED) concerned.set(opened, picked)
  return picked
}

/** A gate of many aspects may open for ever new sets of them. */
const MOST_REMEMBERED = 256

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

/** Made where there is none yet. */
function gatewayOf(gateways: Map<AnyGate, Gateway>, gate: AnyGate): Gateway {
  const known = gateways.get(gate)
  if (known !== undefined) return known
  const within = gate.within === undefined ? undefined : gatewayOf(gateways, gate.within)
  const gateway = { gate, within, memory: gate.memory(), opened: 0 }
  gateways.set(gate, gateway)
  return gateway
}
