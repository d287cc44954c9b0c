import type { ChoiceFault, Fault } from '../faults/faults.ts'
import type { Choices, ChoiceType, DrawChoice, Scheduling } from '../machine/choices.ts'
import type { NetworkOptions } from '../network/network-options.ts'
import type { SimulatedNode } from '../node/node.ts'
import { draw, mix, mixText, UNIT } from '../random/mix.ts'

interface SchedulerHost {
  readonly seed: number
  readonly nowUs: number
  readonly nodes: readonly SimulatedNode[]
  readonly secrets: { mask(text: string): string }
  readonly director: { maskName?(name: string): string } | undefined
  readonly options: {
    readonly scheduling?: Scheduling | undefined
    readonly faults?: readonly Fault[]
    readonly network?: NetworkOptions
  }
}

/** A non-default scheduling choice, and the operations that took effect on the same host during its delay. */
export interface MadeChoice {
  readonly choice: ChoiceFault
  readonly meanwhile: string[]
}

/** The longest that a request is postponed to coincide with a timer, except in a planned idle gap. */
const MAX_REQUEST_SHIFT_MS = 50
/** The normal duration of an asynchronous call, to which a chosen delay is added. */
const USUAL_CALL_US = 100

/** Makes the scheduling choices of all programs. Each has its own random key, so removing one leaves the rest alone. */
export class Scheduler {
  /** Set it to an empty list to record the choices of a run. */
  made: MadeChoice[] | undefined
  /** While choices are recorded: a fault for each message of a script test that shrinking may try to drop. */
  readonly losses: readonly [responses: ChoiceFault[], requests: ChoiceFault[]] = [[], []]
  /** The number of faults that `checkOperations` aimed at a step which did not occur. */
  missed = 0
  private readonly injectedSteps = new Set<string>()
  private readonly host: SchedulerHost
  private readonly listed = new Map<string, number>()
  private readonly occurrences = new Map<string, number>()
  private lasting: (MadeChoice & { readonly node: SimulatedNode; readonly untilUs: number })[] = []

  constructor(host: SchedulerHost) {
    this.host = host
    for (const fault of host.options.faults ?? []) if (fault.kind === 'choice') this.list(fault)
  }

  list({ node, type, operation, occurrence, value }: ChoiceFault): void {
    this.listed.set(`${node} ${type} ${operation} ${occurrence}`, value)
  }

  /** Records that a script test has injected a fault at a step. */
  injected(choice: ChoiceFault): void {
    this.injectedSteps.add(`${choice.step} ${choice.occurrence}`)
    this.made?.push({ choice, meanwhile: [] })
  }

  /** The number of planned script test faults that the run has not injected. */
  get faultsMissed(): number {
    const isMissed = ({ node, type, operation, occurrence, step }: ChoiceFault): boolean =>
      step !== undefined
        ? !this.injectedSteps.has(`${step} ${occurrence}`)
        : type === 'fault' && occurrence >= (this.occurrences.get(`${node} ${type} ${operation}`) ?? 0)
    return (
      this.missed +
      (this.host.options.faults ?? []).filter((fault) => fault.kind === 'choice' && isMissed(fault)).length
    )
  }

  choicesOf(node: SimulatedNode): Choices {
    return {
      choose: (type, operation, drawChoice) => this.choose(node, type, operation, drawChoice),
      happened: (operation) => this.happened(node, operation),
      beforeRequest: (id, idleMs) =>
        this.choose(node, 'idle', `operation ${id}`, (random, ofRun) => {
          if (idleMs !== undefined) return this.untilTimerMs(node, idleMs / 10, idleMs, random)
          return random() < ofRun - 0.4 ? this.untilTimerMs(node, 0, MAX_REQUEST_SHIFT_MS, random) : 0
        }),
    }
  }

  happened(node: SimulatedNode, given: string): void {
    if (this.lasting.length === 0) return
    const operation = this.mask(given)
    this.lasting = this.lasting.filter(({ choice, untilUs }) => {
      const isPending = choice.type === 'delay' && (choice.node !== node.id || choice.operation !== operation)
      return untilUs + (isPending ? USUAL_CALL_US : 0) > this.host.nowUs
    })
    for (const other of this.lasting)
      if (other.node.disk === node.disk)
        other.meanwhile.push(other.node === node ? operation : `${operation} on ${node.id}`)
  }

  /** A replay token stores the names of operations, and the path of a file may contain a secret. */
  private mask(operation: string): string {
    const { director, secrets } = this.host
    return director?.maskName?.(operation) ?? secrets.mask(operation)
  }

  /** A token may have been written with or without masks. */
  private findListed(node: SimulatedNode, type: ChoiceType, operation: string, occurrence: number): number | undefined {
    const keyOf = (name: string): string => `${node.id} ${type} ${name} ${occurrence}`
    return this.listed.get(keyOf(operation)) ?? this.listed.get(keyOf(this.mask(operation)))
  }

  private choose(node: SimulatedNode, type: ChoiceType, operation: string, drawChoice: DrawChoice): number {
    const { seed, nowUs, options } = this.host
    const name = `${node.id} ${type} ${operation}`
    const occurrence = this.occurrences.get(name) ?? 0
    this.occurrences.set(name, occurrence + 1)
    let value = this.listed.size === 0 ? undefined : this.findListed(node, type, operation, occurrence)
    if (value === undefined) {
      if ((options.scheduling ?? 'seeded') !== 'seeded') return 0
      const key = mix(mixText(seed, name), occurrence)
      let index = 0
      value = Math.round(1000 * drawChoice(() => draw(key, index++) * UNIT, draw(mixText(seed, type), 0) * UNIT)) / 1000
    }
    if (value !== 0 && this.made !== undefined) {
      const meanwhile: string[] = []
      const choice = {
        kind: 'choice',
        atMs: nowUs / 1000,
        node: node.id,
        type,
        operation: this.mask(operation),
        occurrence,
        value,
      } as const
      this.made.push({ choice, meanwhile })
      if (type === 'delay' || type === 'late-callback')
        this.lasting.push({
          choice,
          node,
          untilUs: Math.max(nowUs, node.busyUntilUs) + Math.round(value * 1000),
          meanwhile,
        })
    }
    return value
  }

  /** The wait after which a request meets one of the timers that are due in this range; 0 if there is none. */
  private untilTimerMs(client: SimulatedNode, minMs: number, maxMs: number, random: () => number): number {
    const { nodes, nowUs, options } = this.host
    const due = nodes
      .filter(({ up }) => up)
      .flatMap(({ role, timers }) =>
        [...timers.values()].map(({ deadlineUs }) => ({ role, inMs: (deadlineUs - nowUs) / 1000 })),
      )
      .filter(({ inMs }) => inMs > minMs && inMs <= maxMs)
    const timer = due[Math.floor(random() * due.length)]
    if (timer === undefined) return 0
    const [fastestMs, slowestMs] = options.network?.latencyMs ?? [1, 10]
    const travelMs = timer.role === client.role ? 0 : fastestMs + random() * (slowestMs - fastestMs)
    return Math.max(0, timer.inMs - travelMs)
  }
}
