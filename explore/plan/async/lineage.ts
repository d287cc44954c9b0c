/** The search in generations. What a run does only because of a fault is a *lead*, and children are aimed at it. */
import type { Millis, Random } from '../../../sim/machine/machine.ts'
import { independentStream } from '../../../sim/random/random.ts'
import type { RunPlan } from '../../result.ts'
import type { Observations, SeenStep } from '../../scenario/survey.ts'
import { adjusted, planQuietRun, type PlanRequest } from '../drawn-plan.ts'
import { createWorldOptions } from '../world-options.ts'
import type { Aimer } from './aimer.ts'
import { type Child, Children } from './children.ts'
import { withFinalActions } from './final-actions.ts'
import { listParents, type Parent } from './parents.ts'
import { Sketch } from './sketch.ts'

/** Only this many runs of a lineage are observed, which adds a few hundredths to the cost of a default sweep. */
const OBSERVED = { parents: 8, children: 3 }
/** A recovery may begin this long after the faults have ended, or with the second firing of a longer timer. */
const MIN_TAIL_MS = 3000
/** The share of the affordable idle time that an observed run may wait for such a timer. */
const TAIL_SHARE = 0.1
/** Beyond that, it continues only for a pending retry, and for at most this long. */
const MAX_RETRY_MS = 65_000
/** The same step of more nodes than this is not held in one run. */
const MAX_HELD_NODES = 3

/**
 * - `faults`: a fault at a step of a recovery, between two writes, or beyond a timer.
 * - `first replies`: actions between a new connection and the server's first message.
 * - `actions`: actions during any other step or wait of a recovery.
 */
type Purpose = 'faults' | 'first replies' | 'actions'

/** What consecutive children are for. A purpose without leads leaves its turn to the next. */
const PURPOSE_TURNS: readonly Purpose[] = ['faults', 'first replies', 'faults', 'faults', 'actions']

interface Lead {
  /** One for each time that it was seen, with the length of that run's faults. */
  readonly sources: { readonly child: Child; readonly lengthMs: Millis }[]
  turns: number
}

/**
 * One fixed sequence of plans. It depends only on the scenario and the first seed, and never on the results of a sweep.
 * Each worker computes it as far as it needs, so all workers and shards get the same plan for a seed.
 */
export class Lineage {
  private readonly request: PlanRequest
  private readonly aimer: Aimer
  private readonly parents: readonly Parent[]
  private readonly leads = new Map(PURPOSE_TURNS.map((purpose) => [purpose, new Map<string, Lead>()]))
  private readonly sketches: (Sketch | undefined)[] = []
  private readonly unobserved: Sketch[] = []

  constructor(request: PlanRequest, aimer: Aimer) {
    this.request = request
    this.aimer = aimer
    this.parents = listParents(aimer)
  }

  /** Undefined if the nodes have shown no recovery so far. */
  planChild(turn: number): RunPlan | undefined {
    while (this.sketches.length <= turn) {
      this.observeNext(this.sketches.length)
      this.sketches.push(this.drawChild(this.sketches.length))
    }
    return this.sketches[turn]?.toPlan()
  }

  /** One run is observed before each of the first children, so that a sweep which fails early pays for few. */
  private observeNext(turn: number): void {
    const { request, aimer, parents } = this
    if (turn >= OBSERVED.parents + OBSERVED.children || parents.length === 0) return
    const seed = request.seed + turn
    const random = independentStream(seed, 'parent')
    if (turn >= OBSERVED.parents) {
      const [child] = this.unobserved.splice(random.integer(0, Math.max(0, this.unobserved.length - 1)), 1)
      return child && this.observe(child)
    }
    if (turn >= parents.length) return
    // The later half differs between lineages, so that a long sweep reaches all the parents of a large scenario.
    const isLater = turn >= OBSERVED.parents / 2 && parents.length > OBSERVED.parents
    const parent = isLater ? random.pick(parents.slice(OBSERVED.parents / 2)) : parents[turn]!
    this.observe(parent(Sketch.of(aimer, withFinalActions(planQuietRun({ ...request, seed }))), random))
  }

  private drawChild(turn: number): Sketch | undefined {
    const random = independentStream(this.request.seed, 'child', String(turn))
    for (let offset = 0; offset < PURPOSE_TURNS.length; offset++) {
      const purpose = PURPOSE_TURNS[(turn + offset) % PURPOSE_TURNS.length]!
      const sketch = drawFrom([...this.leads.get(purpose)!.values()], random)
      if (sketch === undefined) continue
      if (purpose === 'faults' && turn < OBSERVED.parents + OBSERVED.children) this.unobserved.push(sketch)
      return sketch
    }
    return undefined
  }

  private observe(sketch: Sketch): void {
    const { scenario } = this.request
    const { timeoutsMs, affordableMs } = this.aimer.survey
    const tailMs = Math.max(MIN_TAIL_MS, Math.min(TAIL_SHARE * affordableMs, 2 * (timeoutsMs[0] ?? 0)))
    const plan = adjusted(scenario, sketch.toPlan(tailMs + MAX_RETRY_MS))
    const observations = scenario.asyncNodes!.observe!({
      settings: plan.settings,
      operations: plan.operations,
      untilMs: plan.calmAtMs - MAX_RETRY_MS,
      createOptions: (topology) => createWorldOptions(scenario, plan, topology),
    })
    this.addLeads(sketch, observations)
  }

  private addLeads(parent: Sketch, { recoverySteps, writes, timers }: Observations): void {
    const children = new Children(this.aimer, parent)
    const addLead = (purpose: Purpose, place: string, child: Child | undefined): void => {
      if (child === undefined) return
      const leads = this.leads.get(purpose)!
      if (!leads.has(place)) leads.set(place, { sources: [], turns: 0 })
      leads.get(place)!.sources.push({ child, lengthMs: parent.endMs })
    }
    // A child keeps all the faults of its parent, so its own comes after them.
    const fromMs = Math.max(0, ...parent.faults.map(({ atMs }) => atMs))
    for (const steps of groupByPlace(recoverySteps.filter(({ atMs }) => atMs > fromMs))) {
      const first = steps[0]!
      const ofEachClient = steps.filter((step) => steps.find(({ client }) => client === step.client) === step)
      addLead('faults', first.place, children.disturb(first))
      const purpose = first.isFirstReply ? 'first replies' : 'actions'
      addLead(purpose, first.place, children.actDuring(ofEachClient.slice(0, MAX_HELD_NODES)))
    }
    for (const write of writes) addLead('faults', write.place, children.crashAfter(write))
    const [firstTimer] = timers
    if (firstTimer === undefined) return
    addLead('actions', firstTimer.place, children.actBefore(firstTimer))
    const longest = timers.reduce((best, timer) => (timer.lengthMs > best.lengthMs ? timer : best))
    addLead('faults', longest.place, children.outlast(longest))
  }
}

/** A lead first follows the run that has shown it first, which is the simplest. This many turns later, any run. */
const TURNS_OF_FIRST_RUN = 3

/** The next child of the lead with the fewest turns. */
function drawFrom(leads: readonly Lead[], random: Random): Sketch | undefined {
  // A lead may have turns for which the fault model allows nothing.
  for (let left = TURNS_OF_FIRST_RUN * leads.length; left > 0; left--) {
    const lead = leads.reduce((best, one) => (one.turns < best.turns ? one : best))
    const { child } = lead.turns < TURNS_OF_FIRST_RUN ? lead.sources[0]! : pickShort(lead.sources, random)
    const sketch = child(lead.turns++, random)
    if (sketch !== undefined) return sketch
  }
  return undefined
}

/** A child of a long outage repeats that outage, which costs several runs. So the shorter of two draws is taken. */
function pickShort(sources: Lead['sources'], random: Random): Lead['sources'][number] {
  const [first, second] = [random.pick(sources), random.pick(sources)]
  return second.lengthMs < first.lengthMs ? second : first
}

function groupByPlace(steps: readonly SeenStep[]): readonly (readonly SeenStep[])[] {
  return [...Map.groupBy(steps, ({ place }) => place).values()]
}
