import type { BrokerTopology, Queue } from '../../broker/topology.ts'
import type { Entity } from '../../tables/entity.ts'
import { codeHashOf } from './code-hash.ts'
import type { Answer, Key, Pipeline, Row, Stage } from './pipeline.ts'

/** A pseudo-source of rejected rows, with one lane per real source. */
export const REFUSED = 'refused'
/** The final step, which runs on the gateway. */
export const ANSWERS = 'answers'

/** A stage with its execution details. */
export interface Step {
  readonly name: string
  /** Undefined for {@link ANSWERS}. */
  readonly stage: Stage | undefined
  /** Whether the step is stateful, with a queue and disk state per instance. */
  readonly keeps: boolean
  /** Whether the step streams batches one by one under their own ids, instead of producing one final result. */
  readonly passes: boolean
  /** 0 if the step runs inline in its upstream stage. */
  readonly instances: number
  /**
   * The step's inputs and their lane counts. A stateful step waits for all of them to complete. A lane is a sequence of
   * batches numbered from 0. A source has one, a stage with a final result has one per instance, and streaming stages
   * keep their input's lanes.
   */
  readonly inputs: ReadonlyMap<string, number>
}

/** A validated pipeline. */
export interface Plan {
  readonly name: string
  readonly version: string
  /** Equal on all nodes that route and compute rows the same way. */
  readonly layout: string
  /** The layout without the hash of the code, as releases up to 0.9 stored it. */
  readonly shape: string
  readonly sources: ReadonlyMap<string, Entity<Row>>
  readonly answers: Readonly<Record<string, Answer>>
  readonly steps: ReadonlyMap<string, Step>
  /** The downstream steps of each stage and source. */
  readonly takers: ReadonlyMap<string, readonly Step[]>
}

const NAME = /^[a-z]\w{0,39}$/i
const KEEPING: ReadonlySet<string> = new Set(['aggregate', 'top', 'join'])

/** Validates a pipeline and plans its steps. Throws a TypeError if it is invalid. */
export function planOf({ name, version = '', sources, stages, answers }: Pipeline): Plan {
  const lanes = new Map<string, number>([
    ...sources.map((source) => [source.name, 1] as const),
    [REFUSED, sources.length],
  ])
  const steps = new Map<string, Step>()
  const takers = new Map<string, Step[]>()
  const add = (step: Step, taken: Iterable<string>): void => {
    steps.set(step.name, step)
    for (const from of taken) takers.set(from, [...(takers.get(from) ?? []), step])
  }
  const lanesOf = (taker: string, from: string): readonly [string, number] => {
    const count = lanes.get(from)
    must(count !== undefined, `${taker} takes rows from ${from}, and there is no such source, or stage before it`)
    return [from, count]
  }
  for (const text of [name, ...lanes.keys(), ...Object.keys(stages)])
    must(
      NAME.test(text),
      `'${text}' is not a valid name: use a letter followed by up to 39 letters, digits or underscores`,
    )
  for (const [stageName, stage] of Object.entries(stages)) {
    must(!lanes.has(stageName) && stageName !== ANSWERS, `there is more than one ${stageName}`)
    const keeps = KEEPING.has(stage.kind)
    const passes = !keeps || hasBroadcastTable(stage)
    const instances = stage.instances ?? (keeps ? 1 : 0)
    const isCount = Number.isInteger(instances) && instances >= (stage.instances === undefined ? 0 : 1)
    must(isCount, `stage ${stageName} cannot have ${instances} instances`)
    const from = stage.kind === 'join' ? [stage.from, stage.table] : [stage.from]
    must(new Set(from).size === from.length, `stage ${stageName} joins ${stage.from} with itself`)
    const inputs = new Map(from.map((input) => lanesOf(`stage ${stageName}`, input)))
    if (keeps && passes) inputs.delete(stage.from)
    add({ name: stageName, stage, keeps, passes, instances, inputs }, from)
    lanes.set(stageName, passes ? lanes.get(stage.from)! : instances)
  }
  const answered = Object.entries(answers).map(([answer, { from }]) => lanesOf(`answer ${answer}`, from))
  must(answered.length > 0, `pipeline ${name} has no answers`)
  for (const [answer, { from }] of Object.entries(answers).filter(([, one]) => 'compare' in one)) {
    const isShared = answered.filter(([other]) => other === from).length > 1
    must(!isShared, `answer ${answer} sorts the rows of ${from}, and another answer takes them too`)
  }
  const inputs = new Map(answered)
  add({ name: ANSWERS, stage: undefined, keeps: true, passes: false, instances: 1, inputs }, inputs.keys())
  const idle = [...sources.map((source) => source.name), ...Object.keys(stages)].find((from) => !takers.has(from))
  must(idle === undefined, `no stage or answer uses the rows of ${idle}`)
  const shape = JSON.stringify([version, ...[...steps.values()].map((step) => `${step.name} ${step.instances}`)])
  return {
    name,
    version,
    layout: `${shape} ${codeHashOf({ sources, stages, answers })}`,
    shape,
    sources: new Map(sources.map((source) => [source.name, source])),
    answers,
    steps,
    takers,
  }
}

function must(condition: boolean, sentence: string): asserts condition {
  if (!condition) throw new TypeError(sentence)
}

/** Whether this is the streamed input of a broadcast join, which is buffered only until the table is complete. */
export function isPassing({ passes, inputs }: Step, from: string): boolean {
  return passes && !inputs.has(from)
}

function hasBroadcastTable(stage: Stage): boolean {
  return stage.kind === 'join' && stage.broadcast === true
}

/** Returns a queue name. Stateful steps have one queue per instance, and stateless steps share one. */
export function queueOf({ name }: Plan, step: Step, instance = 0): string {
  return step.keeps ? `${name}.${step.name}.${instance}` : `${name}.${step.name}`
}

/** Returns the queues of the stateful stages that pass `fits`. */
export function keepingQueues(plan: Plan, fits: (step: Step) => boolean = () => true): readonly string[] {
  return [...plan.steps.values()]
    .filter((step) => step.keeps && step.stage !== undefined && fits(step))
    .flatMap((step) => Array.from({ length: step.instances }, (_, instance) => queueOf(plan, step, instance)))
}

export function gatewayQueue(plan: Plan): string {
  return queueOf(plan, plan.steps.get(ANSWERS)!)
}

/** Returns the function that partitions one of a step's inputs. */
export function keyOf({ stage }: Step, from: string): (row: Row) => Key {
  if (stage?.kind === 'aggregate') return (row) => stage.by(row)
  if (stage?.kind === 'top') return (row) => stage.by?.(row) ?? ''
  if (stage?.kind === 'join') return from === stage.table ? (row) => stage.by(row) : (row) => stage.on(row)
  return () => ''
}

/**
 * Returns all queues. Every node declares them before publishing, so no message is unroutable. A batch that reaches the
 * delivery limit is dead-lettered to the gateway, which ends its session.
 */
export function topologyOf(plan: Plan, deliveryLimit: number): BrokerTopology {
  const answers = gatewayQueue(plan)
  const queues = [...plan.steps.values()].flatMap((step) =>
    Array.from({ length: step.keeps ? step.instances : Math.min(step.instances, 1) }, (_, instance): Queue => {
      const queue = queueOf(plan, step, instance)
      // Two consumers on a stateful queue would each get only part of the partition's rows.
      const consumers = { singleActiveConsumer: step.keeps }
      if (queue === answers) return { queue, ...consumers }
      const limit = { deliveryLimit, deadLetterExchange: '', deadLetterRoutingKey: answers }
      return { queue, kind: 'quorum', ...consumers, ...limit }
    }),
  )
  return { queues }
}
