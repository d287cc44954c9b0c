/** Describes a search that tries every order of steps. */
import type { Bounds, SearchLimit } from '../../explore/exhaustive/bounds.ts'
import type { ExhaustiveResult } from '../../explore/exhaustive/result.ts'
import type { Step } from '../../explore/exhaustive/steps/step.ts'
import type { PlannedOperation } from '../../explore/scenario/scenario.ts'
import { dataWords, detailWords } from '../text/data.ts'
import { columnsOf, colours, glyphsOf, heading, type Style } from '../text/style.ts'
import { clip, safe } from '../text/text.ts'
import { count, duration, plural, significant } from '../text/words.ts'
import type { OrderPass } from './report.ts'

const NOTES_AT = 58

export function describeOrders({ settings, result }: OrderPass): string {
  const { verdict, explored, completeDepth, cutBy = [] } = result
  const { nodes, clients, operations } = settings
  const world = `${plural(nodes, 'server')}, ${plural(clients, 'client')}, ${plural(operations, 'operation')}`
  if (verdict === 'ok' && cutBy.length === 0) return `every behaviour of ${world}`
  const isUndecided = verdict === 'unknown' && explored !== 'a part'
  return `${isUndecided ? 'no verdict' : 'no violation'} up to depth ${completeDepth} with ${world}`
}

export function pathLines(path: readonly Step[], style: Style): readonly string[] {
  if (path.length === 0) return []
  const width = String(path.length).length
  const colour = colours(style)
  return [
    heading(
      `  steps       ${plural(path.length, 'step leads', 'steps lead')} to the violation, by the shortest path`,
      style,
    ),
    ...path.map((step, index) => {
      const happened = `    ${String(index + 1).padStart(width)}  ${stepWords(step, style)}`
      const notes = step.notes.map(({ event, detail }) => `${event} ${detailWords(detail)}`.trim()).join(', ')
      if (notes === '') return clip(safe(happened, style), columnsOf(style), glyphsOf(style).ellipsis)
      const left = clip(safe(happened, style), NOTES_AT - 1, glyphsOf(style).ellipsis).padEnd(NOTES_AT)
      return left + colour.dim(clip(safe(notes, style), columnsOf(style) - NOTES_AT, glyphsOf(style).ellipsis))
    }),
  ]
}

/** One step in a few words: `n2 times out: election`, `n1 → n2 RequestVote term=1`. */
function stepWords({ kind, node, from, what, kept }: Step, style: Style): string {
  const message = (): string => {
    const { type, ...rest } = what as { readonly type: string }
    return `${from} ${glyphsOf(style).arrow} ${node} ${type} ${detailWords(rest)}`.trimEnd()
  }
  switch (kind) {
    case 'deliver':
      return message()
    case 'duplicate':
      return `${message()}, with a duplicate to follow`
    case 'drop':
      return `${message()} is lost`
    case 'timeout':
      return `${node} times out: ${typeof what === 'string' ? what : dataWords(what)}`
    case 'synced':
      return `${node} has synced its disk`
    case 'restart':
      return `${node} starts again`
    case 'kill':
      return `${node} is killed`
    case 'power loss':
      return `${node} loses power${kept === 0 ? '' : `, and keeps ${plural(kept ?? 0, 'write')} not synced`}`
  }
}

const LIMIT_NAMES: Readonly<Record<SearchLimit, string>> = {
  depth: '--depth',
  maxStates: '--max-states',
  timeouts: '--timeouts',
  timers: '--timers',
  drops: '--drops',
  duplicates: '--duplicates',
  kills: '--kills',
  powerLosses: '--power-losses',
  within: 'the state constraint',
  memory: 'memory',
  time: '--time-limit',
}

function describeWorkload(seed: number, operations: readonly PlannedOperation[]): string {
  const listed = operations.map(({ client, input }) => `client ${client + 1}: ${dataWords(input)}`)
  const caveat = operations.length === 1 ? ['one operation cannot conflict with another'] : []
  return [`seed ${seed}`, ...listed, ...caveat].join('; ')
}

export function orderFigures({ result, seed, operations, bounds, wallMs }: OrderPass): readonly string[] {
  const { states, steps, terminalStates, cutBy = [] } = result
  const limits = result.verdict === 'violated' ? [] : cutBy.map((limit) => LIMIT_NAMES[limit])
  const rate = wallMs > 0 ? `, ${significant(states / (wallMs / 1000))} states/s` : ''
  return [
    `  states      ${plural(states, 'state')}, ${plural(steps, 'step')} between them, in ${duration(wallMs)}${rate}`,
    `  explored    ${exploredWords(result)}`,
    `  bounds      ${boundWords(bounds).join(', ')}`,
    ...(limits.length === 0 ? [] : [`  cut by      ${limits.join(', ')}`]),
    ...(operations.length === 0 ? [] : [`  workload    ${describeWorkload(seed, operations)}`]),
    ...(terminalStates > 0 ? [`  ends        ${plural(terminalStates, 'state')} with no further step`] : []),
  ]
}

function exploredWords({ explored, depth, completeDepth = 0, verdict }: ExhaustiveResult): string {
  if (explored === 'all') return `all states within these bounds, to a depth of ${plural(depth, 'step')}`
  if (explored === 'depth') return `all states within ${plural(depth, 'step')}; deeper states were not explored`
  if (verdict === 'violated') return 'up to the first violation, nearest states first'
  return `all states within ${plural(completeDepth, 'step')}, and a part of the deeper ones`
}

/** Describes the bounds of the search. */
function boundWords(bounds: Bounds): readonly string[] {
  const { timeouts, timers, drops, duplicates, kills, powerLosses, network, syncs, symmetry, partialOrder } = bounds
  const most = (value: number, what: string, many?: string): readonly string[] =>
    value === 0 ? [] : [Number.isFinite(value) ? `at most ${plural(value, what, many)}` : `any ${many ?? `${what}s`}`]
  const names = timers === undefined ? '' : ` (${timers.join(', ')})`
  return [
    Number.isFinite(timeouts) ? `${plural(timeouts, 'timeout')} a node${names}` : `any timeouts${names}`,
    ...(bounds.clientTimeouts === undefined ? [] : [`${plural(bounds.clientTimeouts, 'timeout')} a client`]),
    `${network} network`,
    ...(kills + powerLosses === 0 ? ['no crashes'] : []),
    ...most(drops, 'loss', 'losses'),
    ...most(duplicates, 'duplicate'),
    ...most(kills, 'kill'),
    ...most(powerLosses, 'power loss', 'power losses'),
    ...(syncs === 'pending' ? ['syncs as separate steps'] : []),
    ...(symmetry ? ['symmetry'] : []),
    ...(partialOrder ? ['partial-order reduction'] : []),
    `at most ${count(bounds.maxStates)} states`,
  ]
}
