import type { Fault, FaultKind } from '../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { namedIn } from '../../sim/faults/unknown-nodes.ts'
import { isCrash } from './claims.ts'
import type { NodeGroups } from '../plan/nodes.ts'
import { endOf, isTimed, toMicros } from './retime.ts'

/** Candidate downtimes for a crash, and durations for a fault that replaces instantaneous ones. */
const AWAY_MS = [1, 5, 30, 200] as const
const CUT_MS = [50, 200, 600] as const

/**
 * Proposes one simple fault to replace several, or a probabilistic one, at about the same time and usually on the same
 * node. For example, a partition can often replace many lost messages, and a pause can replace a slow disk and a slow
 * process.
 */
export function coveringFault(
  covered: readonly Fault[],
  cast: NodeGroups,
  offered: ReadonlySet<FaultKind>,
  random: Random,
): Fault | undefined {
  const timed = covered.filter(isTimed)
  const atMs = Math.min(...covered.map((fault) => fault.atMs))
  const untilMs = Math.min(Math.max(...covered.map(endOf)), atMs + 3000)
  const named = [...new Set(covered.flatMap(namedIn))].filter((id) => cast.servers.includes(id))
  const place: Place = {
    id: covered[0]!.id,
    atMs: toMicros(atMs + (timed.length > 1 ? random.float() * (timed.at(-1)!.atMs - atMs) : 0)),
    forMs: toMicros(untilMs - atMs > 10 ? untilMs - atMs : random.pick(CUT_MS)),
    node: random.pick(named.length > 0 && random.chance(0.8) ? named : cast.servers),
  }
  const forms = [
    ...(covered.some(isCrash) ? [kill, kill, kill] : [kill]),
    ...(covered.some((fault) => fault.kind === 'power-loss' || ('power' in fault && fault.power)) ? [powerLoss] : []),
    alone,
    sides,
    oneWay,
    pause,
    silence,
  ]
  const fault = random.pick(forms)(place, cast, random)
  return offered.has(fault.kind) ? fault : undefined
}

interface Place {
  readonly id: number
  readonly atMs: Millis
  readonly forMs: Millis
  readonly node: NodeId
}

type Form = (place: Place, cast: NodeGroups, random: Random) => Fault

const kill: Form = ({ id, atMs, node }, _cast, random) => ({
  id,
  kind: 'kill',
  node,
  atMs,
  restartAfterMs: random.pick(AWAY_MS),
})

const powerLoss: Form = (place, cast, random) => ({ ...kill(place, cast, random), kind: 'power-loss' }) as Fault

const pause: Form = ({ id, atMs, forMs, node }) => ({ id, kind: 'pause', node, atMs, forMs })

/** Isolates one server. Each client joins either side or neither. */
const alone: Form = ({ id, atMs, forMs, node }, cast, random) => ({
  id,
  kind: 'partition',
  atMs,
  forMs,
  groups: withClients([[node], cast.servers.filter((other) => other !== node)], cast, random),
})

const sides: Form = ({ id, atMs, forMs }, cast, random) => ({
  id,
  kind: 'partition',
  atMs,
  forMs,
  groups: withClients(twoSides(cast, random), cast, random),
})

const oneWay: Form = ({ id, atMs, forMs, node }, cast, random) => {
  const rest = cast.servers.filter((other) => other !== node)
  const [from, to] = random.pick([[[node], rest] as const, [rest, [node]] as const])
  return { id, kind: 'one-way-partition', atMs, forMs, from, to }
}

/** Blocks a single directed link. */
const silence: Form = ({ id, atMs, forMs, node }, cast, random) => {
  const [from, to] = random.pick([
    [[node], [random.pick(cast.servers)]] as const,
    [[random.pick(cast.servers)], [node]] as const,
  ])
  return { id, kind: 'one-way-partition', atMs, forMs, from, to }
}

function twoSides({ servers }: NodeGroups, random: Random): readonly (readonly NodeId[])[] {
  const first = servers.filter(() => random.chance(0.5))
  const left = first.length === 0 || first.length === servers.length ? servers.slice(0, servers.length >> 1) : first
  return [left, servers.filter((id) => !left.includes(id))]
}

function withClients(
  groups: readonly (readonly NodeId[])[],
  { others }: NodeGroups,
  random: Random,
): readonly (readonly NodeId[])[] {
  const sided = groups.map((group) => [...group])
  for (const client of others) sided[random.integer(0, 2)]?.push(client)
  return sided
}
