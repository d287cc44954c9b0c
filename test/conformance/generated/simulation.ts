import { SOCKETS_PROPERTY } from '../../../sim/delivery/refusals.ts'
import { mix } from '../../../sim/random/mix.ts'
import { independentStream } from '../../../sim/random/random.ts'
import { World } from '../../../sim/world.ts'
import { type Addresses, LIMITS, machineOf, PROTOCOL, Sightings } from './machine.ts'
import { NODES, type Program } from './programs.ts'

/** Longer than any chain of timers, syncs, messages and reconnections that a step starts. */
const STEP_MS = 100
/** How many random schedules of one step are tried. Most steps need one. */
const MAX_SCHEDULES = 1_001
const MAX_SEARCHES = 20
const MAX_EVENTS_BEFORE_STALL = 12
const MAX_STALLS = 3
const MAX_STALL_MS = 8

type Seen = readonly (readonly string[])[]

/** Simulates the start and as many steps as there are further schedules. Returns what the nodes saw in the last. */
function simulate(program: Program, addresses: Addresses, schedules: readonly number[]): readonly string[] {
  const seen = new Sightings()
  const { tls, namesAreAddresses } = program
  const world = new World({
    seed: 1,
    protocol: PROTOCOL,
    wire: true,
    deployment: { tls, namesAreAddresses, limits: LIMITS },
    // Messages can be faster or slower than timers and syncs.
    network: { latencyMs: [0.001, 3] },
    syncMs: [0.001, 6],
    nodes: NODES.map((id) => ({
      id,
      role: 'node',
      peers: program.peers[id],
      address: addresses[id],
      machine: () => machineOf(program, addresses, seen),
    })),
  })
  let last: readonly string[] = []
  for (const [index, schedule] of schedules.entries()) {
    world.seed = world.network.seed = mix(index, schedule)
    for (const node of world.nodes) node.luck = mix(world.seed, node.index)
    if (index > 0) takeStep(world, program, index - 1)
    if (schedule % 2 === 1) stall(world, schedule)
    world.run(world.nowMs + STEP_MS)
    // A refused message fails the simulated test, but not the node that has sent it.
    const failures = world.findings.splice(0).filter(({ property }) => property !== SOCKETS_PROPERTY)
    for (const { node } of failures) seen.add(`${node} itself`, 'failed')
    last = seen.take()
  }
  return last
}

function takeStep(world: World, { steps }: Program, index: number): void {
  const { kind, node: name } = steps[index]!
  const node = world.node(name)
  const message = { type: 'step', id: String(index) }
  if (kind === 'act' && node.up)
    world.handle(node, (machine, ctx) => machine.onMessage(node.state, ctx, 'test', message))
  if (kind === 'stop') world.processes.crash(node, false, 'killed', undefined)
  if (kind === 'start' && !node.up) world.processes.start(node, { cause: 0, disk: 'kept' })
}

/** A real process can stall between any two events, which simulation has as a fault. */
function stall(world: World, schedule: number): void {
  const random = independentStream(schedule, 'stalls')
  const untilUs = world.nowUs + (STEP_MS * 1000) / 2
  for (let count = random.integer(1, MAX_STALLS); count > 0; count--) {
    let events = random.integer(0, random.pick([2, MAX_EVENTS_BEFORE_STALL]))
    while (events-- > 0 && world.queue.hasDue(untilUs)) world.step()
    const { id, up, paused } = random.pick(world.nodes)
    if (up && !paused) world.inject({ kind: 'pause', node: id, forMs: MAX_STALL_MS * random.float() })
  }
}

export interface Difference {
  /** −1 for the start. */
  readonly step: number
  readonly onSockets: readonly string[]
  readonly inSimulation: readonly string[]
}

/**
 * Searches for a simulated run in which the nodes see what they saw on sockets. Two schedules of a step can look alike
 * and leave different states, so a search that fails starts again with other ones.
 */
export function findDifference(program: Program, addresses: Addresses, real: Seen): Difference | undefined {
  let difference: Difference | undefined
  for (let search = 0; search < MAX_SEARCHES; search++) {
    const found = searchSteps(program, addresses, real, search * MAX_SCHEDULES)
    if (found === undefined) return undefined
    if (found.step > (difference?.step ?? -Infinity)) difference = found
  }
  return difference
}

function searchSteps(program: Program, addresses: Addresses, real: Seen, first: number): Difference | undefined {
  const schedules: number[] = []
  for (const onSockets of real) {
    const seenWith = (schedule: number) => simulate(program, addresses, [...schedules, schedule])
    const end = first + MAX_SCHEDULES
    let schedule = first
    while (schedule < end && seenWith(schedule).join('\n') !== onSockets.join('\n')) schedule++
    if (schedule === end) return { step: schedules.length - 1, onSockets, inSimulation: seenWith(first) }
    schedules.push(schedule)
  }
  return undefined
}
